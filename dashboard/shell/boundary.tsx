import { Component, type ReactElement, type ReactNode, Suspense } from 'react';
import { connection } from '../api/connection.js';
import { Button } from '../ui/button.js';
import { describeError, Empty, Loading } from '../ui/states.js';
import { Text } from '../ui/text.js';

interface BoundaryProps {
  /** Puts the loading or failed state where the children would be. */
  readonly frame?: (state: ReactElement, hasFailed: boolean) => ReactNode;
  readonly children: ReactNode;
}

/** Waits for a lazy chunk, and keeps a failure of one part of the page from taking down the rest. */
export class Boundary extends Component<BoundaryProps, { error?: unknown }> {
  override state: { error?: unknown } = {};

  static getDerivedStateFromError(error: unknown): { error: unknown } {
    return { error };
  }

  override render(): ReactNode {
    const { frame = (state) => state, children } = this.props;
    if (!this.state.error) return <Suspense fallback={frame(<Loading />, false)}>{children}</Suspense>;
    const offline = connection.get().phase === 'disconnected';
    return frame(
      <Empty
        icon="warning"
        tone="error"
        title="This view could not be shown"
        action={<Button onClick={() => location.reload()}>Reload</Button>}
      >
        {offline ? (
          'Reload when the server is reachable again.'
        ) : (
          <Text>{describeError(this.state.error).message}</Text>
        )}
      </Empty>,
      true,
    );
  }
}

import type { ReactElement } from 'react';
import { Button } from '../../ui/button.js';

/** Whether values, manifests and notes are shown. All of them can contain credentials. */
export interface Reveal {
  readonly isRevealed: boolean;
  readonly toggle: () => void;
}

export function RevealButton({ isRevealed, toggle }: Reveal): ReactElement {
  return (
    <Button icon="eye" onClick={toggle}>
      {isRevealed ? 'Hide values' : 'Reveal values'}
    </Button>
  );
}

import { type ReactElement, type ReactNode, useId, useRef, useState } from 'react';
import { Button } from '../ui/button.js';
import { CommandLine } from '../ui/code.js';
import { Dialog } from '../ui/dialog.js';
import { ErrorNotice } from '../ui/states.js';
import { toast } from '../ui/toast.js';
import { PartlyDoneError } from './change-each.js';
import { reportFailure } from './report-failure.js';

interface ConfirmDialogProps {
  readonly title: string;
  /** The confirming button's text. */
  readonly label: ReactNode;
  readonly danger?: boolean;
  readonly size?: 'wide';
  readonly disabledReason?: string;
  readonly command?: string;
  /**
   * The dialog closes if this succeeds, and otherwise shows the error. Cancel aborts `signal`, after which no further
   * request may be sent. The result is then reported in a toast.
   */
  readonly run: (signal: AbortSignal) => Promise<unknown> | void;
  /** The caller replaces the dialog after `run`. */
  readonly keepOpen?: boolean;
  readonly onClose: () => void;
  readonly children?: ReactNode;
}

export function ConfirmDialog(props: ConfirmDialogProps): ReactElement {
  const { title, label, danger, size, disabledReason, command, run, keepOpen, onClose, children } = props;
  const form = useId();
  const [{ busy, error }, setState] = useState<{ busy?: boolean; error?: unknown }>({});
  const running = useRef<AbortController>(undefined);
  const submit = async (): Promise<void> => {
    if (busy || disabledReason) return;
    const { signal } = (running.current = new AbortController());
    setState({ busy: true });
    try {
      await run(signal);
      if (signal.aborted) toast('Too late to cancel', 'warning', 'The request had been sent, and was carried out.');
      else if (!keepOpen) onClose();
    } catch (failure) {
      if (!signal.aborted && !(failure instanceof PartlyDoneError)) return setState({ error: failure });
      reportFailure(failure);
      if (!signal.aborted) onClose();
    }
  };
  const cancel = (): void => {
    running.current?.abort();
    onClose();
  };
  const footer = (
    <>
      <Button onClick={cancel} data-autofocus={danger || undefined}>
        Cancel
      </Button>
      <Button
        type="submit"
        form={form}
        variant={danger ? 'danger' : 'primary'}
        busy={busy}
        disabledReason={disabledReason}
        data-autofocus
      >
        {label}
      </Button>
    </>
  );
  return (
    <Dialog title={title} size={size} onClose={cancel} footer={footer}>
      <form
        id={form}
        className="stack"
        onSubmit={(event) => {
          event.preventDefault();
          void submit();
        }}
      >
        {children && <div className="stack secondary wrap">{children}</div>}
        {command && <CommandLine command={command} />}
        {error !== undefined && <ErrorNotice title="The request failed" error={error} />}
      </form>
    </Dialog>
  );
}

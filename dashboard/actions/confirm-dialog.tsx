import { type ReactElement, type ReactNode, useId, useState } from 'react';
import { Button } from '../ui/button.js';
import { CommandLine } from '../ui/code.js';
import { Dialog } from '../ui/dialog.js';
import { ErrorNotice } from '../ui/states.js';

interface ConfirmDialogProps {
  readonly title: string;
  /** The confirming button's text. */
  readonly label: ReactNode;
  readonly danger?: boolean;
  readonly size?: 'wide';
  readonly disabledReason?: string;
  readonly command?: string;
  /** The dialog closes if this succeeds, and otherwise shows the error. */
  readonly run: () => Promise<unknown> | void;
  /** The caller replaces the dialog after `run`. */
  readonly keepOpen?: boolean;
  readonly onClose: () => void;
  readonly children?: ReactNode;
}

export function ConfirmDialog(props: ConfirmDialogProps): ReactElement {
  const { title, label, danger, size, disabledReason, command, run, keepOpen, onClose, children } = props;
  const form = useId();
  const [{ busy, error }, setState] = useState<{ busy?: boolean; error?: unknown }>({});
  const submit = async (): Promise<void> => {
    if (busy || disabledReason) return;
    setState({ busy: true });
    try {
      await run();
      if (!keepOpen) onClose();
    } catch (failure) {
      setState({ error: failure });
    }
  };
  const footer = (
    <>
      <Button onClick={onClose} data-autofocus={danger || undefined}>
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
    <Dialog title={title} size={size} onClose={onClose} footer={footer}>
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

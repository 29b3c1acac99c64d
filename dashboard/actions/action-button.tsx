import { type ReactElement, type ReactNode, useState } from 'react';
import { useConnection } from '../api/connection.js';
import { type PermissionQuery, usePermission } from '../data/use-permission.js';
import { showDialog } from '../shell/dialogs.js';
import { Button, type ButtonLook } from '../ui/button.js';
import { visibleText } from '../ui/text.js';
import { toast } from '../ui/toast.js';
import { ConfirmDialog } from './confirm-dialog.js';
import { reportFailure } from './report-failure.js';

export type Needs = PermissionQuery | readonly PermissionQuery[];

interface ActionButtonProps extends ButtonLook {
  readonly needs: Needs;
  /** The equivalent command, shown in the tooltip and in the confirmation. */
  readonly command?: string;
  /** `signal` aborts if the user cancels the confirmation's dialog while this runs. */
  readonly run: (signal: AbortSignal) => Promise<unknown> | void;
  /** Asks first. The dialog's button has this button's text unless `label` is set. */
  readonly confirm?: {
    readonly title: string;
    readonly body?: ReactNode;
    readonly label?: string;
    readonly danger?: boolean;
  };
  /** The message after success. */
  readonly done?: string;
  /** A reason other than permissions. */
  readonly disabledReason?: string;
  readonly 'aria-label'?: string;
  readonly children?: ReactNode;
}

/** Why an action is unavailable right now, or undefined if it is available. */
export function useBlocker(needs: Needs | undefined): string | undefined {
  const { reason, isLoading } = usePermission(needs);
  if (useConnection().phase === 'disconnected') return 'The server is unreachable.';
  return isLoading ? 'Checking your permissions…' : reason;
}

/** A button for anything that needs a permission. Without the permission it is disabled, and gives the reason. */
export function ActionButton(props: ActionButtonProps): ReactElement {
  const { needs, command, run, confirm, done, disabledReason, children, ...look } = props;
  const blocker = useBlocker(needs);
  const [busy, setBusy] = useState(false);
  const perform = async (signal: AbortSignal): Promise<void> => {
    await run(signal);
    if (done) toast(done);
  };
  const start = (): void => {
    if (confirm)
      return showDialog((close) => (
        <ConfirmDialog
          title={confirm.title}
          label={confirm.label ?? children}
          danger={confirm.danger ?? look.variant === 'danger'}
          command={command}
          run={perform}
          onClose={close}
        >
          {confirm.body}
        </ConfirmDialog>
      ));
    setBusy(true);
    perform(new AbortController().signal)
      .catch(reportFailure)
      .finally(() => setBusy(false));
  };
  return (
    <Button
      {...look}
      busy={busy}
      disabledReason={blocker ?? disabledReason}
      tooltip={command && <code>{visibleText(command)}</code>}
      onClick={start}
    >
      {children}
    </Button>
  );
}

import { type ReactElement, useState } from 'react';
import { forgetSession, logOut } from '../api/session.js';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { ErrorNotice } from '../ui/states.js';
import { showDialog } from './dialogs.js';

/** Logs out, or reports that the session may still be valid. */
export function attemptLogOut(): Promise<void> {
  return logOut().catch((error: unknown) => showDialog((close) => <FailureDialog error={error} onClose={close} />));
}

function FailureDialog({ error, onClose }: { error: unknown; onClose: () => void }): ReactElement {
  const [busy, setBusy] = useState(false);
  const tryAgain = (): void => {
    setBusy(true);
    void attemptLogOut();
  };
  const footer = (
    <>
      <Button onClick={forgetSession}>Forget the session</Button>
      <Button variant="primary" busy={busy} onClick={tryAgain} data-autofocus>
        Try again
      </Button>
    </>
  );
  return (
    <Dialog title="You may still be logged in" onClose={onClose} footer={footer}>
      <div className="stack">
        <ErrorNotice title="The server did not confirm the logout" error={error} />
        <p className="secondary">
          If you only forget the session in this browser, a copy of its token keeps working until the session expires.
        </p>
      </div>
    </Dialog>
  );
}

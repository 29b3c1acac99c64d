import './login.css';
import { type ReactElement, type ReactNode, useEffect, useState } from 'react';
import { useSession } from '../api/session.js';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { Logo } from '../ui/logo.js';
import { LoginForm } from './login-form.js';
import { startSession } from './start-session.js';

void startSession();

function LoginPage(): ReactElement {
  useEffect(() => void (document.title = 'Log in · Troupe'), []);
  return (
    <main className="login-page">
      <div className="card login-card">
        <Logo size={28} />
        <h1>Log in to Troupe</h1>
        <LoginForm />
      </div>
    </main>
  );
}

/** Can be closed, so that the user can copy from the page behind it. */
function ExpiredDialog(): ReactElement {
  const [isOpen, setOpen] = useState(true);
  if (!isOpen)
    return (
      <aside className="login-reminder" aria-label="Session">
        <Button variant="primary" icon="lock" onClick={() => setOpen(true)}>
          Log in again
        </Button>
      </aside>
    );
  return (
    <Dialog title="Your session has expired" onClose={() => setOpen(false)}>
      <p className="secondary">
        Log in again to continue. To keep your unsaved edits, leave this page open, and log in from a new tab.
      </p>
      <LoginForm />
    </Dialog>
  );
}

/** Renders its children once the user is logged in, and keeps them mounted if the session expires. */
export function LoginGate({ children }: { readonly children: ReactNode }): ReactNode {
  const { phase } = useSession();
  if (phase === 'loading') return null;
  if (phase === 'anonymous') return <LoginPage />;
  return (
    <>
      {children}
      {phase === 'expired' && <ExpiredDialog />}
    </>
  );
}

import { type ReactNode, useEffect, useState } from 'react';
import { useSession } from '../api/session.js';
import { startSession } from './start-session.js';

const started = startSession();

/** Renders its children once the user is logged in, and keeps them mounted if the session expires. */
export function LoginGate({ children }: { readonly children: ReactNode }): ReactNode {
  const { phase } = useSession();
  const [failure, setFailure] = useState<string>();
  useEffect(() => void started.then(setFailure), []);
  if (phase === 'loading') return null;
  if (phase !== 'anonymous') return children;
  return (
    <main>
      <h1>Log in to Troupe</h1>
      <p role="alert">{failure}</p>
      <p>
        Run <code>troupe dashboard</code> to get a login link.
      </p>
    </main>
  );
}

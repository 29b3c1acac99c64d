import { type ReactElement, useEffect, useState, useSyncExternalStore } from 'react';
import { dashboardPaths, type LoginOptions } from '../../schemas/dashboard/protocol.js';
import { callListener, logIn } from '../api/session.js';
import { Button } from '../ui/button.js';
import { CommandLine } from '../ui/code.js';
import { TextInput } from '../ui/inputs.js';
import { Loading, Notice } from '../ui/states.js';
import { Text } from '../ui/text.js';
import { redirectToProvider } from './oidc-login.js';
import { attemptLogin, loginFailure } from './start-session.js';

const RETRY_MS = 2_000;

function useLoginOptions(): LoginOptions | undefined {
  const [options, setOptions] = useState<LoginOptions>();
  useEffect(() => {
    if (options) return undefined;
    const load = (): void =>
      void callListener<LoginOptions>('GET', dashboardPaths.login).then(setOptions, () => undefined);
    const timer = setInterval(load, RETRY_MS);
    load();
    return () => clearInterval(timer);
  }, [options]);
  return options;
}

function TokenForm({ isOnlyMethod }: { readonly isOnlyMethod: boolean }): ReactElement {
  const [token, setToken] = useState('');
  return (
    <form
      className="login-form"
      onSubmit={(event) => {
        event.preventDefault();
        void attemptLogin(() => logIn({ method: 'token', token }));
      }}
    >
      <TextInput label="Bearer token" showLabel type="password" required value={token} onChange={setToken} />
      <Button type="submit" variant={isOnlyMethod ? 'primary' : 'default'}>
        Log in with token
      </Button>
      <p className="muted small">
        For a service account, run <code>kubectl create token NAME</code>.
      </p>
    </form>
  );
}

/** Offers the ways to log in that the listener supports. */
export function LoginForm(): ReactElement {
  const options = useLoginOptions();
  const failure = useSyncExternalStore(loginFailure.subscribe, loginFailure.get);
  if (!options) return <Loading />;
  const { methods, linkCommand = 'troupe dashboard' } = options;
  const hasOidc = methods.includes('oidc');
  return (
    <div className="login-form">
      {failure && (
        <Notice tone="error" title="Login failed">
          <Text>{failure}</Text>
        </Notice>
      )}
      {methods.includes('link') && (
        <>
          <p className="secondary">Run this command, and open the link that it prints.</p>
          <CommandLine command={linkCommand} />
        </>
      )}
      {hasOidc && (
        <>
          <Button variant="primary" onClick={() => void attemptLogin(redirectToProvider)}>
            Log in with single sign-on
          </Button>
          <p className="login-divider muted small">or</p>
        </>
      )}
      {methods.includes('token') && <TokenForm isOnlyMethod={!hasOidc} />}
    </div>
  );
}

/** Logs in with what the page's URL or the browser's storage provides. */
import { dashboardPaths } from '../../schemas/dashboard/protocol.js';
import { Observable } from '../api/observable.js';
import { isUnauthorized, logIn, refreshSession, resumeSession, session, sessionToken } from '../api/session.js';
import { finishOidcLogin } from './oidc-login.js';

/** Why the last login failed. */
export const loginFailure = new Observable<string | undefined>(undefined);

/** Records the failure instead of rejecting. */
export function attemptLogin(login: () => Promise<void>): Promise<void> {
  loginFailure.set(undefined);
  return login().catch((error: Error) => loginFailure.set(error.message));
}

/** Takes a link's code out of the URL first, so that it does not stay in the tab's history. */
async function followLink(): Promise<void> {
  const code = /^#code=(.+)$/.exec(location.hash)?.[1];
  if (code === undefined) return;
  history.replaceState(history.state, '', location.origin + location.pathname + location.search);
  await attemptLogin(() => logIn({ method: 'link', code }));
}

async function resume(): Promise<void> {
  try {
    await resumeSession().catch((error: unknown) => (isUnauthorized(error) ? refreshSession() : Promise.reject(error)));
  } catch (error) {
    if (!isUnauthorized(error)) loginFailure.set(loginFailure.get() ?? (error as Error).message);
  }
}

/** If a login fails, a session that the browser already has continues. */
export async function startSession(): Promise<void> {
  // Pasting a link into an open tab changes only the fragment.
  addEventListener('hashchange', () => void followLink());
  session.subscribe(() => session.get().phase === 'active' && loginFailure.set(undefined));
  await (location.pathname === dashboardPaths.oidcCallback ? attemptLogin(finishOidcLogin) : followLink());
  if (session.get().phase === 'loading' && sessionToken() !== '') await resume();
  if (session.get().phase === 'loading') session.set({ phase: 'anonymous' });
}

/** Logs in with what the page's URL or the browser's storage provides. */
import { ApiError } from '../api/api-error.js';
import { logIn, resumeSession, session, sessionToken } from '../api/session.js';

/** Takes a link's code out of the URL, so that it does not stay in the history. */
function takeLinkCode(): string | undefined {
  const code = /^#code=([\w-]+)$/.exec(location.hash)?.[1];
  if (code) history.replaceState(history.state, '', location.pathname + location.search);
  return code;
}

/** Returns the reason if a login failed and there is no session to fall back on. */
export async function startSession(): Promise<string | undefined> {
  const code = takeLinkCode();
  let failure: string | undefined;
  try {
    if (code) return void (await logIn({ method: 'link', code }));
  } catch (error) {
    failure = (error as Error).message;
  }
  try {
    if (sessionToken() !== '') return void (await resumeSession());
  } catch (error) {
    if (!(error instanceof ApiError && error.code === 401)) failure ??= (error as Error).message;
  }
  if (session.get().phase === 'loading') session.set({ phase: 'anonymous' });
  return failure;
}

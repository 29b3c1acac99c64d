/** The login session. Its token is in localStorage, which, unlike a cookie, other ports of the same host cannot read. */
import { useSyncExternalStore } from 'react';
import {
  dashboardPaths,
  type LoginRequest,
  type NewSession,
  type SessionInfo,
} from '../../schemas/dashboard/protocol.js';
import { errorOfResponse, unreachableError } from './api-error.js';
import { Observable } from './observable.js';

export interface SessionState {
  /** While `expired`, the application stays mounted behind a login dialog, so that unsaved edits are kept. */
  readonly phase: 'loading' | 'anonymous' | 'active' | 'expired';
  readonly user?: SessionInfo['user'];
  readonly expiresAt?: string;
}

const STORAGE_KEY = 'troupe.session';

export const session = new Observable<SessionState>({ phase: 'loading' });

export const useSession = (): SessionState => useSyncExternalStore(session.subscribe, session.get);

export const sessionToken = (): string => localStorage.getItem(STORAGE_KEY) ?? '';

/** Calls the listener's own endpoints. Throws ApiError. */
export async function callListener<T>(method: string, path: string, body?: object): Promise<T> {
  const headers = { authorization: `Bearer ${sessionToken()}`, 'content-type': 'application/json' };
  const response = await fetch(path, { method, headers, ...(body && { body: JSON.stringify(body) }) }).catch(() => {
    throw unreachableError();
  });
  if (!response.ok) throw await errorOfResponse(response);
  return (await response.json()) as T;
}

/** Throws ApiError. */
export async function logIn(request: LoginRequest): Promise<void> {
  const { token, ...info } = await callListener<NewSession>('POST', dashboardPaths.login, request);
  localStorage.setItem(STORAGE_KEY, token);
  activate(info);
}

/** Continues the stored session. Throws ApiError: 401 if it has expired. */
export async function resumeSession(): Promise<void> {
  activate(await callListener<SessionInfo>('GET', dashboardPaths.session));
}

function activate(info: SessionInfo): void {
  const before = session.get().user;
  // What the page has loaded belongs to the previous user.
  if (before && before.name !== info.user.name) location.reload();
  else session.set({ phase: 'active', ...info });
}

/** Ends the session in all tabs, and reloads the page. */
export async function logOut(): Promise<void> {
  await callListener('DELETE', dashboardPaths.session).catch(() => undefined);
  localStorage.removeItem(STORAGE_KEY);
  sessionStorage.clear();
  location.assign('/');
}

/** Records that the server has rejected a token, unless a login has replaced it since. */
export function markExpired(token: string): void {
  const state = session.get();
  if (token === sessionToken() && state.phase === 'active') session.set({ ...state, phase: 'expired' });
}

// Follows logins and logouts in other tabs.
addEventListener('storage', ({ key, newValue }) => {
  if (key !== STORAGE_KEY) return;
  if (newValue === null) location.reload();
  else resumeSession().catch(() => undefined);
});

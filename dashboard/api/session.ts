/** The login session. Its token is in localStorage, which, unlike a cookie, other ports of the same host cannot read. */
import { useSyncExternalStore } from 'react';
import {
  dashboardPaths,
  type LoginRequest,
  type NewSession,
  type SessionInfo,
} from '../../schemas/dashboard/protocol.js';
import { ApiError, errorOfResponse } from './api-error.js';
import { fetchWithRetry } from './fetch-with-retry.js';
import { Observable } from './observable.js';

export interface SessionState {
  /** While `expired`, the application stays mounted behind a login dialog, so that unsaved edits are kept. */
  readonly phase: 'loading' | 'anonymous' | 'active' | 'expired';
  readonly user?: SessionInfo['user'];
  readonly expiresAt?: string;
}

const STORAGE_KEY = 'troupe.session';
const REFRESH_DELAY_MS_MIN = 2_000;
const REFRESH_RETRY_MS = 10_000;

let refreshTimer: number | undefined;

export const isUnauthorized = (error: unknown): boolean => error instanceof ApiError && error.code === 401;

export const session = new Observable<SessionState>({ phase: 'loading' });

export const useSession = (): SessionState => useSyncExternalStore(session.subscribe, session.get);

export const sessionToken = (): string => localStorage.getItem(STORAGE_KEY) ?? '';

/** Calls the listener's own endpoints. Throws ApiError. */
export async function callListener<T>(method: string, path: string, body?: object): Promise<T> {
  const headers = { authorization: `Bearer ${sessionToken()}`, 'content-type': 'application/json' };
  const init = { method, headers, ...(body && { body: JSON.stringify(body) }) };
  const { response } = await fetchWithRetry(path, init, true);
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

/** Tabs take turns, because a provider may accept each refresh token only once. Throws ApiError. */
export function refreshSession(token = sessionToken()): Promise<void> {
  return navigator.locks.request(STORAGE_KEY, () =>
    token === sessionToken() ? logIn({ method: 'refresh' }) : resumeSession(),
  );
}

function scheduleRefresh(delayMs: number | undefined): void {
  clearTimeout(refreshTimer);
  if (delayMs === undefined) return;
  const token = sessionToken();
  const refresh = (): void =>
    void refreshSession(token).catch((error: unknown) => isUnauthorized(error) || scheduleRefresh(REFRESH_RETRY_MS));
  refreshTimer = window.setTimeout(refresh, Math.max(REFRESH_DELAY_MS_MIN, delayMs));
}

function activate({ refreshInMs, ...info }: SessionInfo): void {
  scheduleRefresh(refreshInMs);
  const before = session.get().user;
  // What the page has loaded belongs to the previous user.
  if (before && before.name !== info.user.name) location.reload();
  else session.set({ phase: 'active', ...info });
}

/** Ends the session on the server and in all tabs. Throws ApiError if the session may still be valid. */
export async function logOut(): Promise<void> {
  await callListener('DELETE', dashboardPaths.session).catch((error: unknown) => {
    if (!isUnauthorized(error)) throw error;
  });
  forgetSession();
}

/** Removes the token from this browser, and reloads the page. */
export function forgetSession(): void {
  localStorage.removeItem(STORAGE_KEY);
  sessionStorage.clear();
  location.assign('/');
}

/**
 * Call after a 401. Resolves with true if there is a newer token to try. The session expires only if the listener
 * confirms it, because the 401 may come from an extension API server.
 */
export async function recoverSession(rejected: string): Promise<boolean> {
  if (rejected === sessionToken() && session.get().phase === 'active') {
    try {
      await callListener('GET', dashboardPaths.session).catch((error: unknown) =>
        isUnauthorized(error) ? refreshSession(rejected) : undefined,
      );
    } catch (error) {
      if (isUnauthorized(error) && rejected === sessionToken()) session.set({ ...session.get(), phase: 'expired' });
    }
  }
  return rejected !== sessionToken();
}

// Follows logins and logouts in other tabs.
addEventListener('storage', ({ key, newValue }) => {
  if (key !== STORAGE_KEY) return;
  if (newValue !== null) return void resumeSession().catch(() => undefined);
  sessionStorage.clear(); // It holds the editor's drafts.
  location.reload();
});

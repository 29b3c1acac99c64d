/** How users log in to a dashboard, and what their session tokens stand for. */
import type { LoginOptions, LoginRequest, OidcStart } from '../../../schemas/dashboard/protocol.js';

export const SESSION_TTL_MS = 12 * 60 * 60_000;

export interface Session {
  /** Stays the same when the session is refreshed. */
  readonly id: string;
  readonly expiresMs: number;
  /** The token for the API. Absent for a session from a link. */
  readonly bearer?: string | undefined;
  /** When the page should refresh the session, because `bearer` will expire. */
  readonly refreshMs?: number | undefined;
}

export interface Sessions {
  readonly methods: LoginOptions['methods'];
  /** Returns the new session's token. `current` is the request's own. Throws StatusError. */
  logIn(request: LoginRequest, current: string): Promise<string>;
  /** Returns undefined for an unknown or expired token. */
  find(token: string): Session | undefined;
  logOut(token: string): void;
  startOidc?(): Promise<OidcStart>;
}

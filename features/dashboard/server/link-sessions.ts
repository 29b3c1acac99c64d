/** Logins with a one-time link. Only hashes of the codes and tokens are stored. */
import { hash } from 'node:crypto';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Random } from '../../../runtime/process/random.js';
import type { LoginRequest } from '../../../schemas/dashboard/protocol.js';
import { BadRequestError, UnauthorizedError } from '../../../schemas/errors.js';
import { SESSION_TTL_MS, type Session, type Sessions } from './sessions.js';

/** Expiry times by name. A Map is one. */
export interface ExpiryStore {
  get(name: string): number | undefined;
  set(name: string, expiresMs: number): unknown;
  /** Returns true for only one of several concurrent callers. */
  delete(name: string): boolean;
  keys(): Iterable<string>;
}

type Kind = 'link' | 'session';

const TTL_MS: Readonly<Record<Kind, number>> = { link: 10 * 60_000, session: SESSION_TTL_MS };
/** Beyond this many links or sessions, the oldest ends. */
const ENTRIES_MAX = 100;

const nameOf = (kind: Kind, secret: string): string => `${kind}-${hash('sha256', secret)}`;

export class LinkSessions implements Sessions {
  readonly methods = ['link'] as const;

  constructor(
    private readonly store: ExpiryStore,
    private readonly clock: Pick<Clock, 'now'>,
    private readonly random: Pick<Random, 'bytes'>,
  ) {}

  /** The code is in the fragment, which browsers send to no server. */
  createLink(dashboardUrl: string): string {
    return `${dashboardUrl}/#code=${this.#issue('link')}`;
  }

  async logIn(request: LoginRequest): Promise<string> {
    if (request.method === 'refresh') throw new UnauthorizedError('The session has expired. Log in again.');
    if (request.method !== 'link') throw new BadRequestError('this dashboard accepts only login links');
    const name = nameOf('link', request.code);
    if (this.#expiryOf('link', name) === undefined || !this.store.delete(name))
      throw new UnauthorizedError('This link has already been used or has expired. A link works once, for 10 minutes.');
    return this.#issue('session');
  }

  find(token: string): Session | undefined {
    const id = nameOf('session', token);
    const expiresMs = this.#expiryOf('session', id);
    return expiresMs === undefined ? undefined : { id, expiresMs };
  }

  logOut(token: string): void {
    this.store.delete(nameOf('session', token));
  }

  /** Setting the clock back does not make an entry valid for longer than twice its lifetime. */
  #expiryOf(kind: Kind, name: string): number | undefined {
    const expiresMs = this.store.get(name) ?? 0;
    const remainingMs = expiresMs - this.clock.now();
    return remainingMs > 0 && remainingMs <= 2 * TTL_MS[kind] ? expiresMs : undefined;
  }

  #issue(kind: Kind): string {
    const newestFirst = [...this.store.keys()]
      .filter((name) => name.startsWith(kind))
      .map((name) => ({ name, expiresMs: this.#expiryOf(kind, name) ?? 0 }))
      .sort((a, b) => b.expiresMs - a.expiresMs);
    for (const [index, { name, expiresMs }] of newestFirst.entries())
      if (expiresMs === 0 || index >= ENTRIES_MAX - 1) this.store.delete(name);
    const secret = Buffer.from(this.random.bytes(24)).toString('base64url');
    this.store.set(nameOf(kind, secret), this.clock.now() + TTL_MS[kind]);
    return secret;
  }
}

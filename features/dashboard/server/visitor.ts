/**
 * A logged-in user on one connection. While it has open streams, its session, its credentials and each stream's
 * permission are checked again periodically.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import { StatusError, TimeoutError, UnauthorizedError } from '../../../schemas/errors.js';
import type { AccessAttributes } from '../../../gateway/access/authorizer.js';
import { resourceAttributes } from '../../../gateway/access/request-attributes.js';
import type { User } from '../../../gateway/access/user.js';
import { Query, splitTarget } from '../../../gateway/query.js';
import { parseResourcePath } from '../../../gateway/resource-path.js';
import { type Backend, type Backends, BackendUnreachableError } from './backend.js';
import type { Session, Sessions } from './sessions.js';

export interface VisitorDependencies {
  readonly sessions: Sessions;
  readonly backends: Backends;
  readonly clock: Clock;
}

interface Guarded {
  readonly target: string | undefined;
  readonly onRevoked: (error: unknown) => void;
}

/** A busy API server does not end a terminal at once, but streams never stay unchecked for long. */
const FAILED_CHECKS_MAX = 3;
/** A credential plugin, for example, may wait for input forever. */
const CHECK_DEADLINE_MS = 20_000;

export class Visitor {
  readonly #guarded = new Set<Guarded>();
  #isScheduled = false;
  #failedChecks = 0;

  constructor(
    private readonly deps: VisitorDependencies,
    private token: string,
    private readonly address: string,
  ) {}

  /** Throws UnauthorizedError. */
  get session(): Session {
    const session = this.deps.sessions.find(this.token);
    if (!session) throw new UnauthorizedError('The session has expired. Log in again.');
    return session;
  }

  /** Throws UnauthorizedError. */
  get backend(): Backend {
    return this.deps.backends.connect(this.session.bearer, this.address);
  }

  /** Continues with a refreshed session, which must be of the same user. Throws UnauthorizedError. */
  async replaceToken(token: string, user: User): Promise<void> {
    const next = await new Visitor(this.deps, token, this.address).backend.identify();
    if (next.name !== user.name) throw new UnauthorizedError('The session belongs to another user.');
    this.token = token;
  }

  /** Calls `onRevoked` once if the session ends or `target` is no longer allowed. Returns the function that cancels. */
  guard(target: string | undefined, onRevoked: Guarded['onRevoked']): () => void {
    const guarded = { target, onRevoked };
    this.#guarded.add(guarded);
    this.#schedule();
    return () => void this.#guarded.delete(guarded);
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.deps.clock.after(this.deps.backends.recheckMs, () => void this.#recheck());
  }

  async #recheck(): Promise<void> {
    const overdue = Promise.withResolvers<never>();
    const deadline = this.deps.clock.after(CHECK_DEADLINE_MS, () =>
      overdue.reject(new TimeoutError('timed out checking the permission again')),
    );
    try {
      if (this.#guarded.size > 0) await Promise.race([this.#checkAll(), overdue.promise]);
      this.#failedChecks = 0;
    } catch (error) {
      const isFinal = error instanceof BackendUnreachableError || hasCode(error, 401);
      if (isFinal || ++this.#failedChecks >= FAILED_CHECKS_MAX)
        for (const guarded of this.#guarded) this.#revoke(guarded, error);
    }
    deadline.cancel();
    this.#isScheduled = false;
    if (this.#guarded.size > 0) this.#schedule();
  }

  async #checkAll(): Promise<void> {
    const { backend } = this;
    const user = await backend.identify();
    const checks = new Map<string, Promise<void>>();
    const check = (attributes: AccessAttributes): Promise<void> => {
      const key = JSON.stringify({ ...attributes, user: undefined });
      if (!checks.has(key)) checks.set(key, backend.authorize(attributes));
      return checks.get(key)!;
    };
    const checkOne = async (guarded: Guarded): Promise<void> => {
      try {
        await Promise.all(permissionsFor(user, guarded.target).map(check));
      } catch (error) {
        if (!hasCode(error, 403)) throw error;
        this.#revoke(guarded, error);
      }
    };
    await Promise.all(Array.from(this.#guarded, checkOne));
  }

  #revoke(guarded: Guarded, error: unknown): void {
    if (this.#guarded.delete(guarded)) guarded.onRevoked(error);
  }
}

export const hasCode = (error: unknown, code: number): boolean => error instanceof StatusError && error.code === code;

/** The streams below `/troupe/v1` may span namespaces, so the API server itself authorizes them again. */
function permissionsFor(user: User, target = ''): readonly AccessAttributes[] {
  const { path, query } = splitTarget(target);
  const resource = parseResourcePath(path);
  if (!resource) return [];
  const attributes = resourceAttributes(user, 'GET', resource, new Query(query));
  const isCommand = resource.subresource === 'exec' || resource.subresource === 'attach';
  return isCommand ? [attributes, { ...attributes, verb: 'create' }] : [attributes];
}

/**
 * Rejects requests that would only wait, before they are authenticated or decoded. Priority and fairness cannot do this:
 * it exempts administrators, and its limits do not depend on how fast the cluster currently is.
 *
 * Reads, writes, deletes and Leases are limited separately, so that a flood of one does not block the others. Only the
 * clients with more than an equal share of the requests in progress are rejected.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { ApiRequest, BodyResponse } from '../api-request.js';

/** As many requests may be in progress as have succeeded in this time. It is below an ask's first timeout. */
const DELAY_TARGET_MS = 500;
/** A little more than a full commit batch, which keeps a host busy. */
const LIMIT_MIN = 160;
/** A burst may exceed the limit for this long, and up to this size. A longer queue would make asks be resent. */
const BURST_MS = 200;
const BURST_MAX = 10_000;
/** The next burst is accepted when nothing has been rejected for this long. */
const CALM_MS = 2_000;
/** The requests that any client may have in progress, however many clients there are. */
const SHARE_MIN = 8;

/** It has no body, which would cost another write. Clients derive their message from the status code. */
export const SHED_RESPONSE: BodyResponse = { status: 429, headers: { 'retry-after': '1' }, body: new Uint8Array() };

/** Call it exactly once, with the status code of the response. */
type FinishRequest = (status: number) => void;

const WATCH = /[?&]watch=(true|1)(&|$)/;
const ignore = () => undefined;

export class LoadShedder {
  readonly #limits = { read: new Limit(), write: new Limit(), delete: new Limit(), lease: new Limit() };

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  /** Returns undefined if the request must get SHED_RESPONSE. */
  admit({ method, target, headers, identity }: ApiRequest): FinishRequest | undefined {
    // A watch replaces many reads, and clients open them all at once after a restart.
    if (method === 'GET' && WATCH.test(target)) return ignore;
    const limit = this.#limits[classOf(method, target)];
    // An unverified token is good enough here: a request with a false one is soon answered with 401.
    const client = identity?.name ?? String(headers['authorization']);
    if (!limit.enter(client, this.clock.monotonic())) return undefined;
    return (status) => limit.leave(client, status < 400, this.clock.monotonic());
  }

  metricsText(): string {
    const name = 'troupe_shed_requests_total';
    const lines = Object.entries(this.#limits).map(([key, { shed }]) => `${name}{class="${key}"} ${shed}\n`);
    return `# TYPE ${name} counter\n${lines.join('')}`;
  }
}

function classOf(method: string, target: string): 'read' | 'write' | 'delete' | 'lease' {
  if (target.startsWith('/apis/coordination.k8s.io/')) return 'lease';
  if (method === 'GET' || method === 'HEAD') return 'read';
  return method === 'DELETE' || target.includes('/eviction') ? 'delete' : 'write';
}

/** Limits the requests of one class that are in progress. */
class Limit {
  shed = 0;
  readonly #byClient = new Map<string, number>();
  #inProgress = 0;
  /** Successes in the current interval of DELAY_TARGET_MS, and in the one before. */
  #interval = 0;
  #succeeded = 0;
  #succeededBefore = 0;
  #exceededSinceMs: number | undefined;
  #shedMs = Number.NEGATIVE_INFINITY;

  enter(client: string, nowMs: number): boolean {
    const own = this.#byClient.get(client) ?? 0;
    if (this.#mustShed(own, nowMs)) {
      this.shed++;
      this.#shedMs = nowMs;
      return false;
    }
    this.#byClient.set(client, own + 1);
    this.#inProgress++;
    return true;
  }

  leave(client: string, hasSucceeded: boolean, nowMs: number): void {
    const own = this.#byClient.get(client)! - 1;
    if (own === 0) this.#byClient.delete(client);
    else this.#byClient.set(client, own);
    this.#inProgress--;
    this.#advance(nowMs);
    if (hasSucceeded) this.#succeeded++;
  }

  #mustShed(own: number, nowMs: number): boolean {
    this.#advance(nowMs);
    const limit = Math.max(LIMIT_MIN, this.#succeededBefore);
    if (this.#inProgress < limit) {
      if (nowMs - this.#shedMs > CALM_MS) this.#exceededSinceMs = undefined;
      return false;
    }
    this.#exceededSinceMs ??= nowMs;
    if (nowMs - this.#exceededSinceMs < BURST_MS && this.#inProgress < BURST_MAX) return false;
    return own >= Math.max(SHARE_MIN, limit / this.#byClient.size);
  }

  #advance(nowMs: number): void {
    const interval = Math.floor(nowMs / DELAY_TARGET_MS);
    if (interval === this.#interval) return;
    this.#succeededBefore = interval === this.#interval + 1 ? this.#succeeded : 0;
    this.#succeeded = 0;
    this.#interval = interval;
  }
}

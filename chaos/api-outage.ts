/**
 * The time for which a run's own fault takes the API away, in a cluster whose supervisor restarts what was killed. It
 * says nothing about the application, so steps wait for its end. Unanswered samples do not count, unless the outage
 * could hide the effect of a fault in the application.
 */
import { type Clock, sleep } from '../runtime/process/clock.js';
import { isServer } from '../schemas/chaos/faults-api.js';
import type { ClusterAdmin } from '../server/admin/cluster-admin.js';
import { ShardChecker } from './shard-checker.js';

/** After this, the API's absence is a failure. Agents keep the record of an expired fault for twice as long. */
const OUTAGE_MS_MAX = 30_000;
/** Also the first wait, because a process dies only after the reply to its kill. */
const POLL_MS = 500;
/** Agents reconnect after the hosts, and the API's proxy needs them. */
const GRACE_MS = 3_000;

export class ApiOutage {
  #excusedUntilMs = Number.NEGATIVE_INFINITY;
  #ended = Promise.resolve();
  #mayHideHarm = false;

  constructor(
    private readonly admin: Pick<ClusterAdmin, 'status' | 'hosts'>,
    private readonly clock: Clock,
  ) {}

  /** Call it after a supervised kill of `target`, and not again before `ended` resolves. Returns whether the API goes away. */
  expectAfterKill(target: string, mayHideHarm = false): boolean {
    if (target !== 'host' && target !== 'gateway' && !isServer(target)) return false;
    this.#mayHideHarm = mayHideHarm;
    this.#excusedUntilMs = this.clock.monotonic() + OUTAGE_MS_MAX;
    this.#ended = this.#waitForApi(target, this.#excusedUntilMs);
    return true;
  }

  /** Resolves when the API serves again, or has been away for too long. Never rejects. */
  ended(): Promise<void> {
    return this.#ended;
  }

  /** Whether a request that began at this monotonic time may have failed because of the outage. */
  readonly covers = (beganMs: number): boolean => beganMs < this.#excusedUntilMs;

  /** Whether an unanswered sample that began at this monotonic time is left out. */
  readonly excuses = (beganMs: number): boolean => !this.#mayHideHarm && this.covers(beganMs);

  /** Sends an idempotent request, and repeats it once if the outage may have made it fail. */
  readonly retry = async <T>(request: () => Promise<T>): Promise<T> => {
    const beganMs = this.clock.monotonic();
    try {
      return await request();
    } catch (error) {
      if (!this.covers(beganMs)) throw error;
      await this.#ended;
      return request();
    }
  };

  async #waitForApi(target: string, deadlineMs: number): Promise<void> {
    do await sleep(this.clock, POLL_MS);
    while (this.clock.monotonic() < deadlineMs && !(await this.#isBack(target).catch(() => false)));
    this.#excusedUntilMs = Math.min(deadlineMs, this.clock.monotonic() + GRACE_MS);
  }

  async #isBack(target: string): Promise<boolean> {
    const { supervisor } = await this.admin.status();
    if (!supervisor?.parts.every(({ kind, state }) => !isServer(kind) || state === 'running')) return false;
    // A plan may kill the next host while the shards of this one are still moving.
    if (target === 'host') return true;
    return new ShardChecker().observe((await this.admin.hosts()).reports).withoutOwner.length === 0;
  }
}

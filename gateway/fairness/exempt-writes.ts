/**
 * Bounds the creates and updates of exempt users, such as administrators. Priority and fairness does not limit them, so
 * their requests would pile up on a slow host, time out and be resent. They wait in the gateway instead, before they are
 * decoded, and are rejected only if the queue does not drain.
 *
 * Each resource has its own queue, so that a flood or a slow webhook does not delay the others.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { AccessAttributes } from '../access/authorizer.js';

/** As many writes may be in progress as have succeeded in this time. It is below the first timeout of an ask. */
const INTERVAL_MS = 500;
/** A full commit batch, which keeps a host busy. */
const IN_PROGRESS_MIN = 128;
/** A queue may hold this many writes during a burst, which ends when the queue has not been empty for this long. */
const BURST_LENGTH_MAX = 10_000;
const BURST_MS = 5_000;
/** After that, it holds this multiple of the writes in progress. */
const STANDING_FACTOR = 3;
/** A write that has waited this long is rejected when its turn comes, because its client may soon give up. */
const WAIT_MAX_MS = 10_000;

const VERBS = new Set(['create', 'update', 'patch']);

export interface ExemptWrite {
  /** Called once for a write that had to wait. A write that starts must later be passed to `leave`. */
  onDecided(rejection: 'time-out' | undefined): void;
}

interface ResourceQueue {
  readonly waiting: { readonly write: ExemptWrite; readonly sinceMs: number }[];
  inProgress: number;
  /** When the first write entered `waiting` after it was last empty. */
  waitingSinceMs: number;
  /** The number of the current interval, and the successes in it and in the one before. */
  interval: number;
  succeeded: number;
  succeededBefore: number;
}

/** Returns undefined for requests that are not limited. Deletes reduce the load, and a lost Lease adds to it. */
export function queueNameOf({ verb, group, resource, subresource, path }: AccessAttributes): string | undefined {
  if (path !== undefined || !VERBS.has(verb) || subresource === 'eviction') return undefined;
  return group === 'coordination.k8s.io' ? undefined : `${resource}.${group}`;
}

export class ExemptWrites {
  /** Only resources with writes in progress have a queue. */
  readonly #queues = new Map<string, ResourceQueue>();

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  enter(name: string, write: ExemptWrite): 'go' | 'wait' | 'full' {
    const queue = this.#queues.get(name) ?? this.#createQueue(name);
    const nowMs = this.clock.monotonic();
    const limit = limitOf(queue, nowMs);
    const { waiting } = queue;
    if (waiting.length === 0) {
      if (queue.inProgress < limit) {
        queue.inProgress++;
        return 'go';
      }
      queue.waitingSinceMs = nowMs;
    }
    const isBurst = nowMs - queue.waitingSinceMs < BURST_MS;
    if (waiting.length >= Math.max(isBurst ? BURST_LENGTH_MAX : 0, STANDING_FACTOR * limit)) return 'full';
    waiting.push({ write, sinceMs: nowMs });
    return 'wait';
  }

  /** Ends a write that has started, and starts those that now fit. */
  leave(name: string, hasSucceeded: boolean): void {
    const queue = this.#queues.get(name)!;
    const nowMs = this.clock.monotonic();
    const limit = limitOf(queue, nowMs);
    if (hasSucceeded) queue.succeeded++;
    queue.inProgress--;
    while (queue.inProgress < limit && queue.waiting.length > 0) {
      const { write, sinceMs } = queue.waiting.shift()!;
      const isOverdue = nowMs - sinceMs > WAIT_MAX_MS;
      if (!isOverdue) queue.inProgress++;
      write.onDecided(isOverdue ? 'time-out' : undefined);
    }
    if (queue.inProgress === 0) this.#queues.delete(name);
  }

  #createQueue(name: string): ResourceQueue {
    const queue = { waiting: [], inProgress: 0, waitingSinceMs: 0, interval: 0, succeeded: 0, succeededBefore: 0 };
    this.#queues.set(name, queue);
    return queue;
  }
}

/** Returns how many writes may be in progress, after advancing the queue's counts to the current interval. */
function limitOf(queue: ResourceQueue, nowMs: number): number {
  const interval = Math.floor(nowMs / INTERVAL_MS);
  if (interval !== queue.interval) {
    queue.succeededBefore = interval === queue.interval + 1 ? queue.succeeded : 0;
    queue.succeeded = 0;
    queue.interval = interval;
  }
  return Math.max(IN_PROGRESS_MIN, queue.succeededBefore, queue.succeeded);
}

/** Decides when the jobs of all BackupRuns start, so that a slow one holds up only its own namespace on its own node. */
import type { Clock } from '../../../runtime/process/clock.js';
import { isHeldByOther, type Parties } from './parties.js';

export interface QueuedJob {
  readonly namespace: string;
  /** The node whose data it is about. */
  readonly node: string;
  /** It may need the node's disk for a local copy. */
  readonly copies?: boolean;
  /** It waits for the node's other copies, however slow they are. */
  readonly avoidsCopies?: boolean;
}

/** What a running job learns about its place. */
export interface Place {
  /** Another job has copied on the node at the same time. */
  readonly hasSharedDisk: boolean;
}

interface Holder extends QueuedJob, Parties {
  isSlow: boolean;
  hasSharedDisk: boolean;
}

/** After this time, others no longer wait for a job. Most take a few seconds, and are faster one after another. */
const SLOW_MS = 30_000;
/** Each has a restic, which needs the node's memory. */
const PER_NODE_MAX = 4;

export class JobQueue {
  readonly #running = new Set<Holder>();
  /** In the order of their arrival, each with the function that starts it. */
  readonly #waiting = new Map<Holder, () => void>();
  #isDispatching = false;

  /** `limit` returns how many jobs run at once, unless slow ones of one namespace or node have all places. */
  constructor(
    private readonly clock: Clock,
    private readonly limit: () => number,
  ) {}

  /** If the signal aborts before `work` has begun, rejects with its reason. */
  async run<T>(job: QueuedJob, signal: AbortSignal, work: (place: Place) => Promise<T>): Promise<T> {
    const holder: Holder = { ...job, nodes: [job.node], isSlow: false, hasSharedDisk: false };
    await this.#awaitPlace(holder, signal);
    const timer = this.clock.after(SLOW_MS, () => {
      holder.isSlow = true;
      this.#dispatchSoon();
    });
    try {
      return await work(holder);
    } finally {
      timer.cancel();
      this.#running.delete(holder);
      this.#dispatchSoon();
    }
  }

  #awaitPlace(holder: Holder, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const giveUp = (): void => {
      this.#waiting.delete(holder);
      reject(signal.reason);
    };
    signal.addEventListener('abort', giveUp, { once: true });
    this.#waiting.set(holder, () => {
      signal.removeEventListener('abort', giveUp);
      resolve();
    });
    this.#dispatchSoon();
    return promise;
  }

  /** Lets all jobs of a run arrive first. Otherwise its first namespace would get every place. */
  #dispatchSoon(): void {
    if (this.#isDispatching) return;
    this.#isDispatching = true;
    queueMicrotask(() => {
      this.#isDispatching = false;
      for (let next = this.#chooseNext(); next; next = this.#chooseNext()) this.#start(next);
    });
  }

  /** The earliest job among those of the namespaces that have the fewest places. */
  #chooseNext(): Holder | undefined {
    if (this.#waiting.size === 0) return undefined;
    const [running, limit] = [[...this.#running], this.limit()];
    let best: { readonly waiter: Holder; readonly places: number } | undefined;
    for (const waiter of this.#waiting.keys()) {
      if (!fitsOnNode(running, waiter) || !fitsInCluster(running, waiter, limit)) continue;
      const places = running.filter(({ namespace }) => namespace === waiter.namespace).length;
      if (places === 0) return waiter;
      if (!best || places < best.places) best = { waiter, places };
    }
    return best?.waiter;
  }

  #start(holder: Holder): void {
    for (const other of this.#running) {
      if (other.node !== holder.node || !other.copies || !holder.copies) continue;
      other.hasSharedDisk = true;
      holder.hasSharedDisk = true;
    }
    this.#running.add(holder);
    this.#waiting.get(holder)!();
    this.#waiting.delete(holder);
  }
}

function fitsOnNode(running: readonly Holder[], waiter: Holder): boolean {
  const neighbors = running.filter(({ node }) => node === waiter.node);
  if (neighbors.length >= PER_NODE_MAX) return false;
  if (waiter.avoidsCopies && neighbors.some(({ copies }) => copies)) return false;
  return neighbors.every((other) => other.isSlow && other.namespace !== waiter.namespace);
}

function fitsInCluster(running: readonly Holder[], waiter: Holder, limit: number): boolean {
  if (running.length < limit) return true;
  return running.every(({ isSlow }) => isSlow) && isHeldByOther(running, waiter);
}

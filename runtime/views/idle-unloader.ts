/** Periodically drops the bytes of unused objects from memory, in the process that has the embedded store. */
import type { Clock, Timer } from '../process/clock.js';
import type { TypeCache } from './type-cache.js';

export interface UnloadLimits {
  /** An object is unloaded after one to two of these intervals without a read. */
  readonly sweepMs: number;
  /** A type with fewer bytes in memory keeps them. */
  readonly typeBytesMin: number;
}

export interface IdleUnloaderDependencies {
  readonly caches: { all(): Iterable<Pick<TypeCache, 'revision' | 'unloadIdle'>> };
  readonly clock: Clock;
  readonly collectGarbage: () => Promise<void>;
}

/** Objects that are read every 30 seconds stay in memory, and so do all objects of a small cluster. */
const UNLOAD_LIMITS: UnloadLimits = { sweepMs: 45_000, typeBytesMin: 1_048_576 };
/** Fewer unloaded bytes are not worth the pause of a garbage collection. */
const COLLECTED_BYTES_MIN = 16 * 1_048_576;
/** A process with more commits between two sweeps collects garbage by itself, and a pause would delay its clients. */
const QUIET_COMMITS_MAX = 1_000;

export class IdleUnloader {
  #timer: Timer | undefined;
  /** The sum of all types' revisions at the previous sweep. */
  #revisions = 0;
  #uncollectedBytes = 0;

  constructor(
    private readonly dependencies: IdleUnloaderDependencies,
    private readonly limits: UnloadLimits = UNLOAD_LIMITS,
  ) {}

  start(): void {
    this.#timer = this.dependencies.clock.after(this.limits.sweepMs, () => {
      this.start();
      this.#sweep();
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #sweep(): void {
    let revisions = 0;
    for (const cache of this.dependencies.caches.all()) {
      this.#uncollectedBytes += cache.unloadIdle(this.limits.typeBytesMin);
      revisions += cache.revision;
    }
    const isQuiet = revisions - this.#revisions <= QUIET_COMMITS_MAX;
    this.#revisions = revisions;
    if (isQuiet && this.#uncollectedBytes >= COLLECTED_BYTES_MIN) this.#collect();
  }

  /** Only a full collection frees slabs, and a quiet process allocates too little to cause one. */
  #collect(): void {
    this.#uncollectedBytes = 0;
    void this.dependencies.collectGarbage();
  }
}

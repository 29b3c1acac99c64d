/** Builds the store's indexes that are missing, as after an upgrade, a restore or a move to another server. */
import type { Clock, Timer } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import { type SnapshotStore, StoreUnavailableError } from '../snapshots/snapshot-store.js';

export interface IndexKeeperDependencies {
  readonly store: Pick<SnapshotStore, 'ensureIndex'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The namespaced types whose first shard this host owns. */
  readonly ownedTypes: () => readonly string[];
}

/** By then a new host has claimed its shards. */
const FIRST_CHECK_MS = 3_000;
const CHECK_EVERY_MS = 15_000;

export class IndexKeeper {
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(private readonly dependencies: IndexKeeperDependencies) {}

  start(): void {
    if (this.dependencies.store.ensureIndex) this.#checkAfter(FIRST_CHECK_MS);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #checkAfter(ms: number): void {
    if (this.#isStopped) return;
    this.#timer = this.dependencies.clock.after(ms, () => {
      void this.#check().then(() => this.#checkAfter(CHECK_EVERY_MS));
    });
  }

  async #check(): Promise<void> {
    const { store, ownedTypes } = this.dependencies;
    for (const type of ownedTypes()) {
      if (this.#isStopped) return;
      await store.ensureIndex?.(type).catch((error: Error) => this.#report(type, error));
    }
  }

  #report(type: string, error: Error): void {
    // An outage fails the check of every type, and is reported elsewhere.
    const level = error instanceof StoreUnavailableError ? 'debug' : 'warn';
    const message = 'failed to build an index; until it exists, a takeover reads all objects of the type';
    this.dependencies.logger[level]({ type, error: error.message }, message);
  }
}

/**
 * The shard counts that `troupe shards set` has stored, as this process last read them. Processes may disagree for a
 * moment: resharding.ts keeps that safe for resource types, and hosts wait for each other before they run controllers.
 */
import { SCALE_OUT_FORMAT } from '../../schemas/release.js';
import type { Clock, Timer } from '../process/clock.js';
import { hashOf, slotsOf } from '../snapshots/slots.js';
import type { StorageFormat } from '../snapshots/storage-format.js';

/** Shard counts by resource type, and under `CONTROLLERS`. */
export type ShardCounts = ReadonlyMap<string, number>;

/** The name under which the count of the controllers that are sharded by namespace is set. */
export const CONTROLLERS = 'controllers';
export const DEFAULT_CONTROLLER_SHARDS = 8;
export const SHARDS_MAX = 64;

export const isShardCount = (count: number): boolean =>
  Number.isInteger(count) && count > 0 && SHARDS_MAX % count === 0;

const POLL_EVERY_MS = 1_000;

export class ShardLayout {
  readonly #listeners: (() => void)[] = [];
  #counts: ShardCounts;
  #reading: Promise<void> | undefined;
  #timer: Timer | undefined;

  constructor(
    private readonly read: () => Promise<ShardCounts>,
    private readonly format: StorageFormat,
    counts: ShardCounts = new Map(),
  ) {
    this.#counts = counts;
    format.onChange(() => this.#notify());
  }

  /** Whether all hosts route pod changes and can run sharded controllers. */
  get isScaledOut(): boolean {
    return this.format.atLeast(SCALE_OUT_FORMAT);
  }

  get controllerShards(): number {
    return this.isScaledOut ? (this.#counts.get(CONTROLLERS) ?? DEFAULT_CONTROLLER_SHARDS) : 1;
  }

  slotsOf(type: string): number {
    return this.#counts.get(type) ?? slotsOf(type);
  }

  slotOf(type: string, key: string): number {
    return (hashOf(key) >>> 0) % this.slotsOf(type);
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Reads the counts. Concurrent calls share one read. Rejects if the store is unavailable. */
  refresh(): Promise<void> {
    this.#reading ??= this.read()
      .then((counts) => this.#adopt(new Map([...counts].filter(([, count]) => isShardCount(count)))))
      .finally(() => {
        this.#reading = undefined;
      });
    return this.#reading;
  }

  /** Polls the counts until `stop`. */
  follow(clock: Clock): void {
    this.#timer = clock.after(POLL_EVERY_MS, () => {
      this.follow(clock);
      this.refresh().catch(() => {}); // The store reports its own outages.
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #adopt(counts: ShardCounts): void {
    const before = this.#counts;
    if (counts.size === before.size && [...counts].every(([type, count]) => before.get(type) === count)) return;
    this.#counts = counts;
    this.#notify();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}

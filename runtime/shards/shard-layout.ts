/**
 * The shard counts, as this process last read them. Processes may disagree for a moment: resharding.ts keeps that safe
 * for resource types, and hosts wait for each other before they run controllers. If the store loses a change, all
 * processes go back with it, because those that start later must agree.
 */
import type { Clock, Timer } from '../process/clock.js';
import { hashOf, namespaceShard, slotsOf } from '../snapshots/slots.js';

/** Shard counts by resource type, and under `CONTROLLERS`. It also has the flags of `byNameFlag`. */
export type ShardCounts = ReadonlyMap<string, number>;

/** The name under which the count of the controllers that are sharded by namespace is set. */
export const CONTROLLERS = 'controllers';
export const SHARDS_MAX = 64;
/** Eight are too coarse to give the scheduler's host a smaller share. */
export const DEFAULT_CONTROLLER_SHARDS = 16;

/** The types that controllers write in a rollout. Their objects are placed with their namespace's controllers. */
export const NAMESPACE_TYPES: ReadonlySet<string> = new Set([
  'pods',
  'replicasets.apps',
  'deployments.apps',
  'statefulsets.apps',
  'jobs.batch',
  'endpoints',
  'endpointslices.discovery.k8s.io',
]);

/** Stored as 1 if one of `NAMESPACE_TYPES` is divided by name like other types, and as 0 otherwise. */
export const byNameFlag = (type: string): string => `by-name/${type}`;

export const isShardCount = (count: number): boolean =>
  Number.isInteger(count) && count > 0 && SHARDS_MAX % count === 0;

const validCounts = (counts: ShardCounts): ShardCounts =>
  new Map([...counts].filter(([, count]) => isShardCount(count)));

const POLL_EVERY_MS = 1_000;

export class ShardLayout {
  readonly #listeners: (() => void)[] = [];
  #counts: ShardCounts;
  #reading: Promise<void> | undefined;
  #timer: Timer | undefined;

  /** Without `read`, the layout never changes. */
  constructor(
    stored: ShardCounts,
    private readonly read = async (): Promise<ShardCounts> => stored,
  ) {
    this.#counts = validCounts(stored);
  }

  get controllerShards(): number {
    return this.#counts.get(CONTROLLERS) ?? DEFAULT_CONTROLLER_SHARDS;
  }

  isByNamespace(type: string): boolean {
    return NAMESPACE_TYPES.has(type) && (this.#counts.size === 0 || this.#counts.get(byNameFlag(type)) !== 1);
  }

  /** With fewer shards than the controllers, some namespaces' objects would not be on their controllers' host. */
  defaultSlotsOf(type: string): number {
    return this.isByNamespace(type) ? Math.max(slotsOf(type), this.controllerShards) : slotsOf(type);
  }

  slotsOf(type: string): number {
    return this.#counts.get(type) ?? this.defaultSlotsOf(type);
  }

  slotOf(type: string, key: string): number {
    const count = this.slotsOf(type);
    return this.isByNamespace(type)
      ? namespaceShard(key.slice(0, key.indexOf('/')), count)
      : (hashOf(key) >>> 0) % count;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Reads the layout. Concurrent calls share one read. Rejects if the store is unavailable. */
  refresh(): Promise<void> {
    this.#reading ??= this.read()
      .then((counts) => this.#adopt(validCounts(counts)))
      .finally(() => {
        this.#reading = undefined;
      });
    return this.#reading;
  }

  /** Polls the layout until `stop`. */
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
    const isSame = counts.size === before.size && [...counts].every(([type, count]) => before.get(type) === count);
    if (isSame) return;
    this.#counts = counts;
    for (const listener of this.#listeners) listener();
  }
}

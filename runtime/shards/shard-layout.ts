/**
 * The storage format and the shard counts, as this process last read them. Processes may disagree for a moment:
 * resharding.ts keeps that safe for resource types, and hosts wait for each other before they run controllers. If the
 * store loses a change, even of the format, all processes go back with it, because those that start later must agree.
 */
import { NAMESPACE_FORMAT, SCALE_OUT_FORMAT } from '../../schemas/release.js';
import type { Clock, Timer } from '../process/clock.js';
import { hashOf, namespaceShard, slotsOf } from '../snapshots/slots.js';

/** Shard counts by resource type, and under `CONTROLLERS`. It also has the flags of `byNameFlag`. */
export type ShardCounts = ReadonlyMap<string, number>;

export interface LayoutRecord {
  readonly format: number;
  readonly counts: ShardCounts;
}

/** The name under which the count of the controllers that are sharded by namespace is set. */
export const CONTROLLERS = 'controllers';
export const SHARDS_MAX = 64;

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
  #format: number;
  #counts: ShardCounts;
  #reading: Promise<void> | undefined;
  #timer: Timer | undefined;

  /** Without `read`, the layout never changes. */
  constructor(
    stored: LayoutRecord,
    private readonly read = async (): Promise<LayoutRecord> => stored,
  ) {
    this.#format = stored.format;
    this.#counts = validCounts(stored.counts);
  }

  /** Whether all hosts route pod changes and can run sharded controllers. */
  get isScaledOut(): boolean {
    return this.#format >= SCALE_OUT_FORMAT;
  }

  /** Whether all hosts place workloads by namespace, route them, and give each controller its own shard. */
  get placesNamespaces(): boolean {
    return this.#format >= NAMESPACE_FORMAT;
  }

  /** Eight are too coarse to give the scheduler's host a smaller share. */
  get defaultControllerShards(): number {
    if (this.placesNamespaces) return 16;
    return this.isScaledOut ? 8 : 1;
  }

  get controllerShards(): number {
    return this.isScaledOut ? (this.#counts.get(CONTROLLERS) ?? this.defaultControllerShards) : 1;
  }

  isByNamespace(type: string): boolean {
    return (
      NAMESPACE_TYPES.has(type) &&
      this.placesNamespaces &&
      (this.#counts.size === 0 || this.#counts.get(byNameFlag(type)) !== 1)
    );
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
      .then(({ format, counts }) => this.#adopt(format, validCounts(counts)))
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

  #adopt(format: number, counts: ShardCounts): void {
    const before = this.#counts;
    const isSame = counts.size === before.size && [...counts].every(([type, count]) => before.get(type) === count);
    // A server that has no such cluster reports format 0.
    if (format === 0 || (isSame && format === this.#format)) return;
    this.#format = format;
    this.#counts = counts;
    for (const listener of this.#listeners) listener();
  }
}

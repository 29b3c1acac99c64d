/** Judges whether pausing a pod helps an offline node. A pause keeps volumes, so it frees less than an eviction. */
import type { PodWorker } from '../pod/pod-worker.js';
import { diskPartOf, usedOf } from './eviction-order.js';
import type { PodFootprintUsage, VolumeUse } from './pod-use.js';
import type { Shortage, Signal } from './thresholds.js';

/** `whilePaused`: the pod would take the resource again. `once`: removing its containers is all that helps. */
export type Benefit = 'none' | 'once' | 'whilePaused';

/** Less than this fraction of a threshold is not worth an application's downtime. */
const WORTHWHILE_FRACTION = 0.1;

export class PauseBenefit {
  /** The least that each pod's volumes have used during a shortage. */
  readonly #baselines = new Map<Signal, WeakMap<PodWorker, number>>();
  /** The volumes of each pod when it was last stopped for a storage limit. */
  readonly #kept = new WeakMap<PodWorker, readonly VolumeUse[]>();

  /** Forgets the shortages that are over. */
  retainOnly(shortages: readonly Shortage[]): void {
    for (const known of this.#baselines.keys())
      if (!shortages.some(({ signal }) => signal === known)) this.#baselines.delete(known);
  }

  /** Call for every pod in each pass, so that growing volumes are noticed. */
  assess(worker: PodWorker, use: PodFootprintUsage | undefined, shortage: Shortage, hasImageDisk: boolean): Benefit {
    const { resource, signal, leastAmount } = shortage;
    if (worker.isPaused) return 'none';
    const least = leastAmount * WORTHWHILE_FRACTION;
    const part = diskPartOf(signal, hasImageDisk);
    if (resource === 'memory' || resource === 'pids')
      return worker.runningIds.length > 0 && (!use || usedOf(use, resource, part) >= least) ? 'whilePaused' : 'none';
    if (!use) return 'none';
    const inVolumes = usedOf({ ...use, containers: [] }, resource, part);
    if (this.#recordGrowth(worker, signal, inVolumes) >= least) return 'whilePaused';
    return usedOf(use, resource, part) - inVolumes >= least ? 'once' : 'none';
  }

  /** Whether the pod's volumes, which only an eviction frees, hold enough to matter. */
  holdsVolumes(
    { pod }: PodWorker,
    use: PodFootprintUsage | undefined,
    shortage: Shortage,
    hasImageDisk: boolean,
  ): boolean {
    const { resource, signal, leastAmount } = shortage;
    if (!use || resource === 'pids') return false;
    const least = leastAmount * WORTHWHILE_FRACTION;
    if (resource !== 'memory')
      return usedOf({ ...use, containers: [] }, resource, diskPartOf(signal, hasImageDisk)) >= least;
    return use.memoryBytes >= least && (pod.spec.volumes ?? []).some(({ emptyDir }) => emptyDir?.medium === 'Memory');
  }

  recordKept(worker: PodWorker, { volumes }: PodFootprintUsage): void {
    this.#kept.set(worker, volumes);
  }

  /** Leaves out what the last pause has kept, for which the pod would otherwise be paused again and again. */
  withoutKept(worker: PodWorker, use: PodFootprintUsage): PodFootprintUsage {
    const keptBytes = (name: string) => this.#kept.get(worker)?.find((volume) => volume.name === name)?.bytes ?? 0;
    const volumes = use.volumes.map((one) => ({ ...one, bytes: Math.max(0, one.bytes - keptBytes(one.name)) }));
    return { ...use, volumes };
  }

  #recordGrowth(worker: PodWorker, signal: Signal, used: number): number {
    const baselines = this.#baselines.get(signal) ?? new WeakMap<PodWorker, number>();
    const baseline = Math.min(used, baselines.get(worker) ?? used);
    this.#baselines.set(signal, baselines.set(worker, baseline));
    return used - baseline;
  }
}

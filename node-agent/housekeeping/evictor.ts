/**
 * Evicts pods that exceed their ephemeral storage limits, and pods on a node that is short of a resource. In a shortage
 * it first frees what nothing uses and then evicts one pod at a time. Offline, it pauses pods instead, and only where
 * that helps. In a site it also does so online, unless the pod can run elsewhere.
 */
import type { HousekeepingContext } from '../node/lazy-housekeeping.js';
import type { PodWorker } from '../pod/pod-worker.js';
import { evictionMessage, evictionOrder } from './eviction-order.js';
import { fitsElsewhere } from './fail-or-pause.js';
import type { ImageCleaner } from './image-cleaner.js';
import type { MachineGauge } from './machine-gauge.js';
import { PauseBenefit } from './pause-benefit.js';
import { PausedPods } from './paused-pods.js';
import { PodMeter } from './pod-meter.js';
import { hasStorageLimit, findLimitViolation } from './storage-limits.js';
import type { Shortage } from './thresholds.js';
import { TrashCleaner } from './trash-cleaner.js';

export interface EvictorDependencies {
  readonly agent: HousekeepingContext;
  readonly images: Pick<ImageCleaner, 'removeUnused'>;
  readonly gauge: Pick<MachineGauge, 'sizesOf'>;
  readonly hasImageDisk: () => boolean;
  /** Returns the node's current shortages. */
  readonly shortages: () => Promise<readonly Shortage[]>;
}

/** The grace period for hard eviction thresholds, as in the kubelet. */
const GRACE_SECONDS = 1;
/** Short, because a node that is out of memory cannot wait. */
const ANSWER_MS = 2_000;

export class Evictor {
  readonly #paused: PausedPods;
  readonly #benefit = new PauseBenefit();
  #meter: Promise<PodMeter> | undefined;

  constructor(private readonly deps: EvictorDependencies) {
    this.#paused = new PausedPods(deps.agent);
  }

  /** Runs one pass, and returns the pods that it has begun to stop. */
  async run(shortages: readonly Shortage[]): Promise<PodWorker[]> {
    this.#benefit.retainOnly(shortages);
    this.#paused.resumeNext(shortages);
    const overLimit = await this.#enforceStorageLimits();
    if (overLimit.length > 0 || shortages.length === 0) return overLimit;
    const isOffline = !(await this.deps.agent.reachesControlPlane(ANSWER_MS));
    const waiting = isOffline ? [] : await this.#paused.evictWaiting(shortages);
    if (waiting.length > 0) return waiting;
    // A shortage can last because all pods are spared, and it must not hide the others.
    for (const { signal } of isOffline || this.deps.agent.machine.isInSite ? shortages : shortages.slice(0, 1)) {
      const shortage = (await this.deps.shortages()).find((current) => current.signal === signal);
      const stopping = shortage ? await this.reclaim(shortage, isOffline) : [];
      if (stopping.length > 0) return stopping;
    }
    return [];
  }

  /** Whether a pod that `run` has returned has released all that it will. */
  hasReleased(actor: PodWorker): boolean {
    return actor.isScratchRemoved || actor.closed || this.#paused.has(actor);
  }

  async #enforceStorageLimits(): Promise<PodWorker[]> {
    const { agent, hasImageDisk } = this.deps;
    const evicted: PodWorker[] = [];
    for (const actor of agent.pods()) {
      if (!actor.holdsResources || !hasStorageLimit(actor.pod)) continue;
      const use = await (await this.#getMeter()).useOf(actor, 'disk');
      const message = use && findLimitViolation(actor.pod, use, hasImageDisk());
      if (!message) continue;
      const added = this.#benefit.withoutKept(actor, use);
      const isNew = !actor.isPaused && findLimitViolation(actor.pod, added, hasImageDisk()) !== undefined;
      if (isNew || actor.isPaused) this.#benefit.recordKept(actor, use);
      // The replacement of any other pod fits where that pod was.
      const needsFailure = !actor.standby;
      if (!isNew && !(needsFailure && (await agent.reachesControlPlane(ANSWER_MS)))) continue;
      const fail = () => actor.evict({ reason: 'Evicted', message }, GRACE_SECONDS);
      void this.#paused.stop(actor, { message, graceSeconds: GRACE_SECONDS, fail, needsFailure, freesDisk: true });
      evicted.push(actor);
    }
    return evicted;
  }

  /** Reclaims a resource and returns the pods that had to be stopped for it. */
  async reclaim(shortage: Shortage, isOffline = false): Promise<PodWorker[]> {
    const { agent, hasImageDisk } = this.deps;
    const { resource, signal } = shortage;
    // During a long outage, these Events would crowd all others out of the queue.
    if (!isOffline) agent.event('Warning', 'EvictionThresholdMet', `Attempting to reclaim ${resource}`);
    if ((await this.#reclaimUnused(shortage)) || (await this.#reclaimLogs(shortage))) return [];
    if (await this.#reclaimTrash(shortage)) return [];
    const meter = await this.#getMeter();
    const measured = resource === 'inodes' ? 'inodes' : resource === 'ephemeral-storage' ? 'disk' : 'memory';
    const using = [];
    for (const actor of [...agent.pods()].filter((candidate) => candidate.holdsResources)) {
      const use = await meter.useOf(actor, measured);
      const benefit = this.#benefit.assess(actor, use, shortage, hasImageDisk());
      const holdsVolumes = this.#benefit.holdsVolumes(actor, use, shortage, hasImageDisk());
      const isWorthStopping = benefit !== 'none' || (!isOffline && (await this.#mayEvictIdle(actor, holdsVolumes)));
      if (isWorthStopping) using.push({ actor, pod: actor.pod, use, benefit, holdsVolumes });
    }
    const [first] = evictionOrder(using, shortage, hasImageDisk());
    if (!first) return [];
    const message = evictionMessage(first, shortage);
    void this.#paused.stop(first.actor, {
      message,
      graceSeconds: GRACE_SECONDS,
      awaits: first.benefit === 'whilePaused' ? signal : undefined,
      // Its own volumes would keep it paused for ever.
      needsFailure: first.benefit === 'whilePaused' && first.holdsVolumes,
      freesDisk: measured !== 'memory',
      fail: () => {
        agent.logger.warn({ pod: first.actor.key, resource }, 'evicting pod');
        first.actor.evict({ reason: 'Evicted', message, isDisruption: true }, GRACE_SECONDS);
        agent.workMetrics?.podEvicted(signal);
      },
    });
    return [first.actor];
  }

  /** Whether an online node evicts a pod whose pause would free nothing. */
  async #mayEvictIdle(worker: PodWorker, holdsVolumes: boolean): Promise<boolean> {
    const { agent } = this.deps;
    return !agent.machine.isInSite || (holdsVolumes && fitsElsewhere(agent, worker));
  }

  /** Removes the containers of terminated pods and unused images. Returns whether that was enough. */
  async #reclaimUnused({ resource, signal }: Shortage): Promise<boolean> {
    const { agent, images, hasImageDisk } = this.deps;
    const isDisk = resource === 'ephemeral-storage' || resource === 'inodes';
    if (!isDisk || (hasImageDisk() && signal.startsWith('nodefs'))) return false;
    const ended = [...agent.pods()].filter(({ stopped }) => stopped);
    const free = async (what: Promise<void>) =>
      what.catch((error: Error) => agent.logger.warn({ error: error.message }, 'failed to reclaim disk space'));
    for (const actor of ended) await free(actor.removeDeadContainers());
    await free(images.removeUnused());
    // Running pods matter more than the images that a site retains.
    if (agent.machine.isInSite && (await this.#isShortOf(resource)))
      await free(images.removeUnused({ includesRetained: true }));
    return !(await this.#isShortOf(resource));
  }

  /** Deletes archived logs, the largest writer's first. Returns whether that was enough. */
  async #reclaimLogs({ resource, signal }: Shortage): Promise<boolean> {
    const { agent, hasImageDisk } = this.deps;
    const isDisk = resource === 'ephemeral-storage' || resource === 'inodes';
    if (!agent.shrinkLogs || !isDisk || (hasImageDisk() && !signal.startsWith('nodefs'))) return false;
    for (const fraction of [0.5, 0.5, 0]) {
      await agent
        .shrinkLogs(fraction)
        .catch((error: Error) => agent.logger.warn({ error: error.message }, 'failed to reclaim disk space'));
      if (!(await this.#isShortOf(resource))) return true;
    }
    return false;
  }

  /** Erases deleted volumes, which go last because nothing can replace them. Returns whether that was enough. */
  async #reclaimTrash(shortage: Shortage): Promise<boolean> {
    const { agent, hasImageDisk, shortages } = this.deps;
    const isOfDataDisk = ({ resource, signal }: Shortage) =>
      (resource === 'ephemeral-storage' || resource === 'inodes') && (!hasImageDisk() || signal.startsWith('nodefs'));
    if (!agent.trash || !isOfDataDisk(shortage)) return false;
    const isShort = async () => (await shortages()).some(isOfDataDisk);
    await new TrashCleaner(agent).reclaim(isShort);
    return !(await isShort());
  }

  /** Offline, a shortage of memory can last, and must not cost logs or pods when the disk has room again. */
  async #isShortOf(resource: Shortage['resource']): Promise<boolean> {
    return (await this.deps.shortages()).some((shortage) => shortage.resource === resource);
  }

  #getMeter(): Promise<PodMeter> {
    return (this.#meter ??= this.#load());
  }

  async #load(): Promise<PodMeter> {
    const { agent, gauge } = this.deps;
    const { runtime, machine, host } = agent;
    if (!host) throw new Error('cannot measure pod resource usage on a simulated node');
    return new PodMeter({ runtime, machine, gauge, reader: await host.usage() });
  }
}

/**
 * Runs one controller with a work queue and backoff. A key is reconciled again only after the views contain everything
 * that its previous run committed.
 */
import { backOffMs } from '../../schemas/back-off.js';
import { ServiceUnavailableError, StatusError } from '../../schemas/errors.js';
import { reconcile as limits } from '../../schemas/limits.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { Asks, EventRecorder, ResourceClient } from '../writes/resource-client.js';
import type { RevisionsSeen } from '../writes/object-asks.js';
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { Random } from '../process/random.js';
import type { Turn } from '../process/turn.js';
import type { ResourceVersion } from '../../schemas/meta/resource-version.js';
import type { ResourceCache, ResourceCaches } from '../views/resource-cache.js';
import type { View, ViewChange, Views } from '../views/view.js';
import type { Controller, ControllerContext } from './controller.js';
import { ControllerEvents } from './controller-events.js';
import { FreshViews } from './fresh-views.js';
import { type NamespaceShard, NamespaceShardViews } from './namespace-shard.js';
import type { ScanGate } from './scan-gate.js';
import { WorkQueue } from './work-queue.js';
import type { QueueMetrics } from '../metrics/queue-metrics.js';
import { attribute, contain, type Contained, RECHECK_MS, SetAsideError } from '../containment/containment.js';
import { reconcileWork, viewWork } from '../containment/work.js';
import { tryItem } from '../process/skipped-items.js';

export interface ControllerDependencies extends Contained {
  /** Creates a client for `controller` that records the revisions it commits in `seen`. */
  readonly clientFor: (controller: string, seen?: RevisionsSeen) => ResourceClient;
  readonly caches: ResourceCaches;
  readonly views: Views;
  readonly events: EventRecorder;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
  /** The namespaces whose keys this instance reconciles. Absent if it reconciles all. */
  readonly shard?: NamespaceShard | undefined;
  readonly scans?: ScanGate;
  readonly queueMetrics?: QueueMetrics | undefined;
}

const viewWaitMs = 30_000;
/** Long enough for a host to restart and record an incident. */
const SUSPECT_HOLD_MS = 15_000;
/** How many keys' writes may accumulate before those that the views contain are forgotten. */
const OWN_WRITES_SLACK = 32;

export class ControllerRunner {
  readonly #queue: WorkQueue;
  readonly #failures = new Map<ObjectKey, number>();
  readonly #ownWrites = new Map<ObjectKey, RevisionsSeen>();
  readonly #watches = new Set<{ readonly view: View<unknown>; readonly stop: () => void }>();
  readonly #views: FreshViews;
  readonly #seenGenerations = new WeakMap<ResourceCache, number>();
  #ownWritesMax = OWN_WRITES_SLACK;
  #generationChanges = 0;
  /** The value of `#generations` when all views were last refreshed together. */
  #settledAt = -1;
  #isStopped = false;
  #startedMs = 0;
  #runs = 0;
  #lastError: string | undefined;

  constructor(
    readonly controller: Controller,
    private readonly deps: ControllerDependencies,
  ) {
    this.#views = new FreshViews(
      deps.shard ? new NamespaceShardViews(deps.views, deps.shard) : deps.views,
      (type) => this.#cachesOf(type).length > 0,
      deps.scans,
    );
    this.#queue = new WorkQueue(
      deps.clock,
      deps.turn,
      controller.concurrency,
      (key) => this.#run(key),
      deps.queueMetrics,
    );
  }

  get depth(): number {
    return this.#queue.depth;
  }

  get backlog(): number {
    return this.#queue.backlog;
  }

  get runs(): number {
    return this.#runs;
  }

  /** The error of the last failed run, ignoring routine 404 and 409 errors. */
  get lastError(): string | undefined {
    return this.#lastError;
  }

  /**
   * Call after claiming the controller's shard. No key is reconciled until every view that the controller opens has
   * caught up with the store. Throws ServiceUnavailableError.
   */
  async start(): Promise<void> {
    const { deps, controller } = this;
    const context: ControllerContext = {
      views: this.#views,
      events: new ControllerEvents(deps.events, controller.component ?? controller.name),
      clock: deps.clock,
      logger: deps.logger,
      enqueue: (key, afterMs) => (afterMs ? this.#queue.addAfter(key, afterMs) : this.#queue.add(key)),
      watch: (...source) => this.#watch(...source),
      watchChanges: (...source) => this.#watchChanges(...source),
    };
    this.#startedMs = deps.clock.monotonic();
    this.#queue.hold();
    await controller.start(context);
    await this.#viewsOfOneHistory();
    this.#queue.release();
  }

  /** Runs in progress stop at their next request: their data may be stale, and the shard's next owner is active. */
  stop(): void {
    this.#isStopped = true;
    for (const { stop } of this.#watches) stop();
    this.#queue.stop();
    this.controller.stop?.();
  }

  #watch<P>(view: View<P>, keys: (item: P, key: ObjectKey) => Iterable<ObjectKey>): void {
    if (this.#isStopped) return;
    const name = (item: P | undefined, key: ObjectKey, isDeleted = false) => {
      if (item !== undefined) this.#enqueue(keys(item, key), key, isDeleted);
    };
    for (const [key, item] of view.all())
      tryItem('view-listener', `${view.type}/${key}`, () =>
        attribute(this.deps, viewWork(view.type, key), () => name(item, key)),
      );
    this.#listen(view, ({ key, before, after }) => {
      name(before, key, after === undefined);
      name(after, key);
    });
  }

  #watchChanges<P>(view: View<P>, keys: (change: ViewChange<P>) => Iterable<ObjectKey>): void {
    if (this.#isStopped) return;
    this.#listen(view, (change) => this.#enqueue(keys(change), change.key, change.after === undefined));
  }

  /** Adds a watch, and stops those of deleted types, each of which retains a view and its cache. */
  #listen<P>(view: View<P>, listener: (change: ViewChange<P>) => void): void {
    for (const watch of this.#watches) if (watch.view.isObsolete?.() && this.#watches.delete(watch)) watch.stop();
    this.#watches.add({ view, stop: view.onChange(listener) });
  }

  /**
   * A deleted object's own key, which may have a prefix, loses its delay: that of a CronJob can last a year. The key
   * runs at once instead, and can ask for a new delay.
   */
  #enqueue(keys: Iterable<ObjectKey>, changed: ObjectKey, isDeleted: boolean): void {
    for (const key of keys) {
      if (isDeleted && key.endsWith(changed)) this.#queue.cancelDelay(key);
      this.#queue.add(key);
    }
  }

  readonly #guardByOwnership = (asks: Asks): Asks => ({
    ask: (parameters) => asks.ask({ ...parameters, isSuperseded: () => this.#isStopped }),
  });

  async #run(key: ObjectKey): Promise<void> {
    if (this.deps.shard?.has(key) === false) return;
    if (this.#isHeld(key)) return this.#queue.addAfter(key, RECHECK_MS);
    this.#runs++;
    const seen: RevisionsSeen = new Map();
    try {
      await this.#viewsOfOneHistory();
      await this.#ownWritesVisible(key);
      const client = this.deps.clientFor(this.controller.name, seen).by(this.#guardByOwnership);
      const work = reconcileWork(this.controller.name, key, this.#views.types);
      this.#views.assertReadable(work.objectKey ?? key);
      const outcome = await contain(this.deps, work, () => this.controller.reconcile(key, client));
      this.#failures.delete(key);
      if (outcome.kind === 'again') this.#queue.addAfter(key, outcome.afterMs);
    } catch (error) {
      this.#retry(key, error as Error);
    } finally {
      // Retained only while a view is behind, because most keys never run again.
      if (this.#isBehind(seen)) this.#ownWrites.set(key, seen);
      if (this.#ownWrites.size > this.#ownWritesMax) this.#forgetVisibleWrites();
    }
  }

  #forgetVisibleWrites(): void {
    for (const [key, versions] of this.#ownWrites) if (!this.#isBehind(versions)) this.#ownWrites.delete(key);
    this.#ownWritesMax = OWN_WRITES_SLACK + 2 * this.#ownWrites.size;
  }

  /** A key that has caused one incident may just have caused the second, on the host from which this one took over. */
  #isHeld(key: ObjectKey): boolean {
    const { containment, clock } = this.deps;
    if (!containment?.hasRecentIncident(this.controller.name, key)) return false;
    return clock.monotonic() - this.#startedMs < SUSPECT_HOLD_MS;
  }

  /**
   * Refreshes all views after a change of the store generation. When the store loses data, one view may notice before
   * the others, and a restored Job would then get replacements for pods that were deleted only in the lost history.
   */
  async #viewsOfOneHistory(): Promise<void> {
    for (let sum = this.#generations(); sum !== this.#settledAt; sum = this.#generations()) {
      await Promise.all([...this.#views.types].flatMap((type) => this.#cachesOf(type)).map((cache) => cache.fresh()));
      this.#settledAt = sum;
    }
  }

  /** Counts the changes of the caches' store generations. In their sum, a released cache could hide a change. */
  #generations(): number {
    for (const type of this.#views.types)
      for (const cache of this.#cachesOf(type)) {
        if ((this.#seenGenerations.get(cache) ?? 0) === cache.storeGeneration) continue;
        this.#seenGenerations.set(cache, cache.storeGeneration);
        this.#generationChanges++;
      }
    return this.#generationChanges;
  }

  /** A type's views are fed by its cache of objects or by its cache of metadata. */
  #cachesOf(type: string): ResourceCache[] {
    const { caches } = this.deps;
    return [caches.loaded(type), caches.metadata?.loaded(type)].filter((cache) => cache !== undefined);
  }

  #isBehind(seen: RevisionsSeen): boolean {
    for (const [type, version] of seen) if (this.#cachesOf(type).some((cache) => isBehind(cache, version))) return true;
    return false;
  }

  /**
   * Waits until the views contain the key's previous writes. Throws on timeout, because acting on a stale view would
   * repeat those writes.
   */
  async #ownWritesVisible(key: ObjectKey): Promise<void> {
    const seen = this.#ownWrites.get(key);
    if (!seen) return;
    for (const [type, version] of seen) {
      for (const cache of this.#cachesOf(type)) {
        if (!isBehind(cache, version)) continue;
        await cache.reached(version.revision, viewWaitMs, version.storeGeneration);
        if (isBehind(cache, version))
          throw new ServiceUnavailableError(`the cache of ${type} has not caught up with this controller's writes`);
      }
    }
    this.#ownWrites.delete(key);
  }

  /** Retries every error with exponential backoff. 404 and 409 errors, which the next run resolves, are not logged. */
  #retry(key: ObjectKey, error: Error): void {
    if (error instanceof SetAsideError) {
      this.#lastError = error.message;
      return this.#queue.addAfter(key, RECHECK_MS);
    }
    const failures = (this.#failures.get(key) ?? 0) + 1;
    this.#failures.set(key, failures);
    if (this.deps.queueMetrics) this.deps.queueMetrics.retries++;
    const isRoutine = error instanceof StatusError && [404, 409].includes(error.code);
    if (!isRoutine) this.#lastError = `${key}: ${error.message}`;
    if (!isRoutine)
      this.deps.logger.warn(
        { controller: this.controller.name, key, failures, error: error.message },
        'reconcile failed; retrying',
      );
    this.#queue.addAfter(key, backOffMs(failures - 1, limits.backOffFirstMs, limits.backOffMaxMs));
  }
}

/**
 * Whether the cache is behind a version. False in a later store generation: what is missing there is permanently lost.
 */
function isBehind(cache: ResourceCache, { storeGeneration, revision }: ResourceVersion): boolean {
  if (cache.storeGeneration !== storeGeneration) return cache.storeGeneration < storeGeneration;
  return cache.revision < revision;
}

/** Runs an operator while this process is the leader: caches feed a work queue, which retries with back-off. */
import { WorkQueue } from '../../runtime/reconcile/work-queue.js';
import type { ApiCall } from '../../client/transport/api-transport.js';
import { backOffMs } from '../../schemas/back-off.js';
import { reconcile as limits } from '../../schemas/limits.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';
import { operatorReasons } from '../../schemas/problems/operator-events.js';
import type { Operator } from '../definitions/operator.js';
import { Event, sourcesOf } from '../manifests/names.js';
import type { AppliedChildren } from './child-writer.js';
import { Children } from './children.js';
import type { Term } from './leader-election.js';
import { hasCode, ObjectApi } from './object-api.js';
import { ObjectCache } from './object-cache.js';
import { ObjectRun } from './object-run.js';
import type { ExtensionPorts } from './ports.js';
import { ReadCaches } from './read-caches.js';
import { RequestThrottle } from './request-throttle.js';
import { toError, withDeadline } from './with-deadline.js';

const CONCURRENCY = 8;
/** A run that hangs would otherwise block its object and a worker forever. */
export const RUN_MS_MAX = 300_000;
/** Bounds how long the queue remembers a deleted object, and how late a timer is after the clock has jumped. */
const DELAY_MS_MAX = 3_600_000;
/** A stale cache causes conflicts, which the next run resolves. After this many, it is not the cache. */
const QUIET_CONFLICTS = 10;
/** Events expire after an hour, so one is repeated while the failure lasts. A changed message waits for less. */
const EVENT_MS = { same: 1_800_000, changed: 60_000 };
/** A failure that lasts this long gets another Event, which `troupe problems` reports. */
const LASTING_MS = 30_000;

interface Failure {
  count: number;
  readonly sinceMs: number;
  isLasting?: boolean;
  event?: { readonly message: string; readonly atMs: number };
}

export class OperatorRunner {
  readonly #queue: WorkQueue;
  readonly #objects: readonly ObjectCache[];
  readonly #children: Children;
  readonly #reads: ReadCaches;
  readonly #caches: readonly ObjectCache[];
  readonly #failures = new Map<ObjectKey, Failure>();
  readonly #applied = new Map<ObjectKey, AppliedChildren>();
  readonly #runs = new Set<Promise<void>>();
  readonly #throttle: RequestThrottle;
  #isDraining = false;

  constructor(
    private readonly operator: Operator,
    private readonly ports: ExtensionPorts,
    private readonly term: Term,
  ) {
    this.#queue = new WorkQueue(ports.clock, ports.turn, CONCURRENCY, (key) => this.#run(key));
    this.#throttle = new RequestThrottle(ports.clock);
    const enqueue = (key: ObjectKey) => this.#queue.add(key);
    this.#objects = sourcesOf(operator, { kind: operator.kind }).map(
      (source) => new ObjectCache(source, ports, enqueue),
    );
    this.#children = new Children(operator, ports, enqueue);
    this.#reads = new ReadCaches(operator, ports, enqueue);
    this.#caches = [...this.#objects, ...this.#children.caches, ...this.#reads.caches];
  }

  /** Nothing runs until all caches are filled. Rejects only if the term ends first. */
  async start(): Promise<void> {
    const { signal } = this.term;
    this.#queue.hold();
    signal.addEventListener('abort', () => this.#queue.stop());
    await Promise.all(this.#caches.map((cache) => cache.start(signal)));
    this.ports.logger.info({}, `watching ${this.operator.kind.plural}`);
    this.#queue.release();
  }

  /** Starts no more runs, and resolves when the current ones have finished. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    this.#queue.stop();
    await Promise.allSettled(this.#runs);
  }

  async #run(key: ObjectKey): Promise<void> {
    await Promise.all(this.#caches.map((cache) => cache.caughtUp()));
    if (this.#isDraining) return;
    this.#reads.forget(key);
    const object = this.#objects.map(({ objects }) => objects.get(key)).find(Boolean);
    if (!object) {
      this.#failures.delete(key);
      this.#applied.delete(key);
      return;
    }
    const running = this.#runFor(key, object);
    this.#runs.add(running);
    await running;
    this.#runs.delete(running);
  }

  async #runFor(key: ObjectKey, object: KubeObject): Promise<void> {
    const { operator, term } = this;
    const { clock } = this.ports;
    const applied: AppliedChildren = this.#applied.get(key) ?? new Map();
    this.#applied.set(key, applied);
    let run: ObjectRun | undefined;
    try {
      term.confirm();
      await withDeadline(clock, { ms: RUN_MS_MAX, what: 'the run', parent: term.signal }, (signal) => {
        const context = this.#reads.context({ key, namespace: object.metadata.namespace, signal }, key);
        const parts = { operator, api: this.#api(signal), children: this.#children, applied, context };
        run = new ObjectRun({ ...parts, nowMs: clock.now() }, object);
        return run.run();
      });
      if (this.#failures.get(key)?.isLasting)
        this.#recordEvent(object, operatorReasons.recovered, 'the run succeeded').catch(() => {});
      this.#failures.delete(key);
    } catch (error) {
      if (!term.signal.aborted) this.#retry(key, object, toError(error));
    }
    if (run && Number.isFinite(run.nextMs)) this.#queue.addAfter(key, Math.min(run.nextMs, DELAY_MS_MAX));
  }

  #api(signal: AbortSignal): ObjectApi {
    const waitForSlot = this.#throttle.lane(signal);
    const beforeRetry = (): void => {
      signal.throwIfAborted();
      this.term.confirm();
    };
    const json = async <T>(method: string, path: string, call?: ApiCall) => {
      await waitForSlot();
      this.term.confirm();
      return this.ports.api.json<T>(method, path, { ...call, beforeRetry });
    };
    return new ObjectApi({ json }, this.operator.name, {
      onWritten: (object) => this.#caches.forEach((cache) => cache.expect(object)),
      onDeleted: (...deleted) => this.#caches.forEach((cache) => cache.expectDeletion(...deleted)),
    });
  }

  #retry(key: ObjectKey, object: KubeObject, error: Error): void {
    const failure = this.#failures.get(key) ?? { count: 0, sinceMs: this.ports.clock.now() };
    this.#failures.set(key, failure);
    this.#queue.addAfter(key, backOffMs(failure.count++, limits.backOffFirstMs, limits.backOffMaxMs));
    const isRoutine = hasCode(error, 404, 409) && failure.count <= QUIET_CONFLICTS;
    const step = object.metadata.deletionTimestamp ? 'finalize' : 'reconcile';
    this.ports.logger[isRoutine ? 'debug' : 'warn']({ key, error }, `${step} failed; retrying`);
    if (isRoutine) return;
    const [{ event }, { message }, atMs] = [failure, error, this.ports.clock.monotonic()];
    const repeatMs = event?.message === message ? EVENT_MS.same : EVENT_MS.changed;
    if (event && atMs - event.atMs < (failure.isLasting ? repeatMs : LASTING_MS)) return;
    failure.isLasting = event !== undefined;
    failure.event = { message, atMs };
    // An Event that was lost counts as one with another message, so it is soon repeated.
    this.#recordEvent(object, operatorReasons[step], message, event && failure).catch(() => {
      failure.event = { message: '', atMs };
    });
  }

  /** Shows the failure in `kubectl describe`, to users who cannot read the operator's log. */
  async #recordEvent(
    { apiVersion, kind, metadata }: KubeObject,
    reason: string,
    message: string,
    lasting?: Failure,
  ): Promise<void> {
    const { name, namespace, uid } = metadata;
    const now = formatTime(this.ports.clock.now());
    const event = Event.of('', {
      metadata: { generateName: `${this.operator.name}-`, namespace: namespace ?? 'default' },
      involvedObject: { apiVersion, kind, name, namespace, uid },
      type: reason === operatorReasons.recovered ? 'Normal' : 'Warning',
      reason,
      message: message.slice(0, 1_000),
      source: { component: this.operator.name },
      firstTimestamp: lasting ? formatTime(lasting.sinceMs) : now,
      lastTimestamp: now,
      count: lasting?.count ?? 1,
    });
    await this.#api(this.term.signal).create(Event, event);
  }
}

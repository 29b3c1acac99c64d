/**
 * Runs a `Workload`: finds an owner's pods, adopts and releases pods, calls `decide`, applies the plan and writes the
 * status.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View } from '../../../runtime/views/view.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { LabelSelector } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { messageOf } from '../write-errors.js';
import { writeImageRequests } from './image-pulls/pull-requests.js';
import { writeObjects } from './object-write.js';
import { type Ownable, ownedBy, ownersOf } from './ownership.js';
import { type PodObservation, PodControl } from './pod-control.js';
import { type PodItem, podsView } from '../pod-view.js';
import type { EventText } from './pod-event-messages.js';
import type { Failure, Gather, Step, Workload } from './workload.js';

const NOBODY: readonly ObjectKey[] = [];

export class WorkloadController<O extends KubeObject, M extends object, P extends PodItem> implements Controller {
  readonly name: string;
  readonly component: string | undefined;
  readonly home = podsHome;
  readonly concurrency = 16;
  #context!: ControllerContext;
  #owners!: View<O>;
  /** The pods controlled by owners of this kind. */
  #pods!: View<P>;
  /** All pods. Used only to find orphans to adopt. */
  #allPods!: View<PodItem>;
  #control!: PodControl;
  #gather!: Gather<O, M, P>;
  readonly #selectorOf: (owner: O) => LabelSelector | undefined;
  /** Each owner's pod count at its last reconcile, if the workload debounces changes. */
  readonly #sizes = new Map<ObjectKey, number>();
  /** Finding who could adopt a pod tests all owners in its namespace, and consecutive pods often have equal labels. */
  #lastOrphan: { readonly pod: PodItem; readonly owners: readonly ObjectKey[] } | undefined;

  constructor(private readonly workload: Workload<O, M, P>) {
    this.#selectorOf = workload.selectorOf ?? (({ spec }) => spec?.selector);
    this.name = workload.name;
    this.component = workload.component;
  }

  async start(context: ControllerContext): Promise<void> {
    const { views, events } = context;
    const { owners, pods, eventMessages } = this.workload;
    this.#context = context;
    [this.#owners, this.#pods, this.#allPods] = await Promise.all([
      views.of(owners),
      views.of(pods),
      views.of(podsView),
    ]);
    this.#control = new PodControl(events, eventMessages);
    this.#gather = await this.workload.open(context, this.#owners);
    for (const [key] of this.#owners.all()) context.enqueue(key);
    context.watchChanges(this.#owners, ({ key, before, after }) => {
      this.#lastOrphan = undefined;
      return before && before.metadata.generation === after?.metadata.generation ? this.#debounce([key]) : [key];
    });
    context.watch(this.#pods, (pod) => (pod.controller ? this.#debounce(this.#ownersOf(pod)) : NOBODY));
    context.watch(this.#allPods, (pod) => (pod.controller ? NOBODY : this.#debounce(this.#ownersOf(pod))));
    this.#logUntouched();
  }

  /** Returns the keys to reconcile now, and enqueues the others after their debounce delay. */
  #debounce(keys: readonly ObjectKey[]): readonly ObjectKey[] {
    const { batchingDelayMs } = this.workload;
    if (!batchingDelayMs) return keys;
    return keys.filter((key) => {
      const pauseMs = batchingDelayMs(this.#sizes.get(key) ?? 0);
      if (pauseMs > 0) this.#context.enqueue(key, pauseMs);
      return pauseMs === 0;
    });
  }

  #ownersOf(pod: PodItem): readonly ObjectKey[] {
    if (pod.controller) return ownersOf(this.#owners, pod, this.#selectorOf);
    if (this.#lastOrphan?.pod.namespace !== pod.namespace || !deepEqual(this.#lastOrphan.pod.labels, pod.labels))
      this.#lastOrphan = { pod, owners: ownersOf(this.#owners, pod, this.#selectorOf) };
    const keys = this.#lastOrphan.owners;
    const { isMember } = this.workload;
    return isMember ? keys.filter((key) => isMember(this.#owners.get(key)!, pod)) : keys;
  }

  /** Logs the owners that were stored while no controller ran, because their pods appear unexpectedly. */
  #logUntouched(): void {
    const { isUntouched = () => false, isIgnored = () => false } = this.workload;
    const isNew = (owner: O) => isUntouched(owner) && !isIgnored(owner);
    const untouched = [...this.#owners.all()].flatMap(([key, owner]) => (isNew(owner) ? [key] : []));
    if (untouched.length === 0) return;
    const fields = { controller: this.name, count: untouched.length, first: untouched.slice(0, 10) };
    this.#context.logger.info(fields, `existing ${this.#owners.type} were inactive until now and will get their pods`);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const owner = this.#owners.get(key);
    if (!owner || this.workload.isIgnored?.(owner)) {
      this.#control.forget(key);
      this.#sizes.delete(key);
      return done;
    }
    let { revision } = this.#pods;
    let pods = await this.#podsOf(owner, client);
    if (pods && this.workload.isCountingOutcomes?.(owner, pods)) {
      await this.#pods.fresh();
      ({ revision } = this.#pods);
      pods = await this.#podsOf(owner, client);
    }
    if (!pods) return again(0);
    if (this.workload.batchingDelayMs) this.#sizes.set(key, pods.length);
    const { clock } = this.#context;
    const seen = { owner, pods, revision, nowMs: clock.now() };
    const more = await this.#gather(seen, client);
    if (!more) return again(0);
    const { steps = [], status, requeueAtMs } = this.workload.decide({ ...seen, ...more });
    const failed = await this.#applyPlan(steps, seen, client);
    await this.#writeStatus(owner, status(failed?.failure), client);
    if (failed) throw failed.error;
    return requeueAtMs === undefined ? done : again(requeueAtMs - clock.now());
  }

  /** Returns undefined if pods had to be adopted or released first. */
  #podsOf(owner: O, client: ResourceClient): Promise<readonly P[] | undefined> {
    const { isMember, finalizer } = this.workload;
    const claimant = {
      type: this.#owners.type,
      object: owner,
      selector: this.#selectorOf(owner),
      isMember: isMember && ((pod: Ownable) => isMember(owner, pod)),
      finalizer,
    };
    const { uid, namespace = '' } = owner.metadata;
    const candidates = {
      controlled: this.#pods.by('owner', uid),
      orphans: this.#allPods.by('orphans', namespace),
    };
    return ownedBy(client, claimant, 'pods', candidates);
  }

  async #applyPlan(
    steps: readonly Step[],
    observation: PodObservation,
    client: ResourceClient,
  ): Promise<Failed | undefined> {
    for (const step of steps) {
      const [reason, error] = await this.#take(step, observation, client);
      if (error === undefined) continue;
      if ('write' in step && step.failed) this.#recordEvents(observation.owner, step.failed(messageOf(error)));
      return { failure: { reason, message: messageOf(error) }, error };
    }
    return undefined;
  }

  async #take(step: Step, observation: PodObservation, client: ResourceClient): Promise<[Failure['reason'], unknown]> {
    const { owner } = observation;
    if ('create' in step) return ['FailedCreate', await this.#control.create(client, observation, step.create)];
    if ('remove' in step) return ['FailedDelete', await this.#control.remove(client, owner, step.remove)];
    if ('write' in step)
      return ['FailedWrite', await writeObjects(client, step.write).catch((error: unknown) => error)];
    if ('pulls' in step) {
      const written = writeImageRequests(client, this.#context.events, owner, step.pulls);
      return ['FailedWrite', await written.catch((error: unknown) => error)];
    }
    this.#recordEvents(owner, step.event);
    return ['FailedWrite', undefined];
  }

  #recordEvents(owner: KubeObject, { type, reason, message }: EventText): void {
    this.#context.events.record(owner, type, reason, message);
  }

  /** Rejected if the owner has changed since it was observed, in which case the key runs again anyway. */
  async #writeStatus(owner: O, status: O['status'], client: ResourceClient): Promise<void> {
    if (deepEqual(owner['status'], status)) return;
    await client.replace(this.#owners.type, { ...owner, status }, { target: 'status' });
  }
}

interface Failed {
  readonly failure: Failure;
  readonly error: unknown;
}

/** Maps each change at the hub to the objects that it concerns, and to no others. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { ViewChange } from '../../../runtime/views/view.js';
import type { Allocation } from '../../../schemas/federation/allocation.js';
import { isFederated } from '../../../schemas/federation/federated-namespace.js';
import { type Placement, PLACEMENT_TYPE, resolveKind } from '../../../schemas/federation/placement.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import {
  controllerOf,
  keyOf,
  keyOfObject,
  type Namespace,
  type ObjectKey,
  splitKey,
} from '../../../schemas/meta/object.js';
import { batchingDelayMs } from '../../../actors/controllers/batching-delay.js';
import type { FailoverTimers } from './allocation/failover-timers.js';
import { AUTOSCALER_TYPE, type HubViews, type ItemOf, type ViewName } from './hub-views.js';
import { type Member, permittedClustersOf } from './members.js';
import { addressOf, idOf } from './objects/object-id.js';
import type { Sources } from './objects/sources.js';
import type { WorkItem } from './objects/work-view.js';
import type { PlacementReports } from './status/placement-reports.js';

/** Batches the changes of a Placement's objects, and those of members that reconnect together. */
const BATCH_MS = 100;

type Change<P> = Omit<ViewChange<P>, 'revision'>;

interface Dependencies {
  readonly context: ControllerContext;
  readonly kinds: KindCatalog;
  readonly views: HubViews;
  readonly sources: Sources;
  readonly timers: FailoverTimers;
  readonly reports: PlacementReports;
  /** The number of members that each object had at its last reconcile. */
  readonly sizes: ReadonlyMap<string, number>;
  /** The objects that are not ready, which any selected member's return may help. */
  readonly pending: ReadonlySet<string>;
  /** The objects that are being reconciled, and may turn out to be pending. */
  readonly running: ReadonlySet<string>;
}

export class Triggers {
  readonly #handlers: { readonly [N in ViewName]: (change: Change<ItemOf<N>>) => void } = {
    namespaces: (change) => this.#namespaceChanged(change),
    members: (change) => this.#memberChanged(change),
    works: (change) => this.#workChanged(change),
    placements: (change) => this.#placementChanged(change),
    allocations: ({ before, after }) => this.#allocationChanged((after ?? before)!),
    autoscalers: ({ key, before, after }) => {
      const { namespace = '' } = splitKey(key);
      if (deepEqual(before, after) || !this.#isFederated(namespace)) return;
      this.#enqueue(AUTOSCALER_TYPE, key);
      for (const { target } of [before, after].filter((one) => one !== undefined))
        this.#enqueue(this.deps.kinds.byGroupAndKind(target.group, target.kind)?.type, keyOf(namespace, target.name));
    },
    replicaSets: ({ before, after }) => {
      const { metadata } = (after ?? before)!;
      const owner = controllerOf({ metadata });
      if (owner?.kind === 'Deployment' && this.#isFederated(metadata.namespace))
        this.#enqueueBatched(idOf('deployments.apps', keyOf(metadata.namespace, owner.name)));
    },
  };

  #kinds = new Map<string, KindDefinition>();

  constructor(private readonly deps: Dependencies) {}

  /** Treats the view's items as new, and follows their changes. */
  follow<N extends ViewName>(name: N): void {
    const [view, handle] = [this.deps.views.view(name)!, this.#handlers[name]];
    if (name === 'members') this.#membersOpened();
    else for (const [key, after] of view.all()) handle({ key, before: undefined, after });
    this.deps.context.watchChanges(view, (change) => (handle(change), []));
  }

  followObjects(type: string): void {
    const { context, views } = this.deps;
    context.watch(views.objects.get(type)!, ({ namespace }, key) => this.#objectChanged(type, namespace, key));
  }

  /** Call when CRDs may have changed, which can turn their objects into workloads. */
  noticeKinds(): void {
    const { context, views, kinds } = this.deps;
    const before = this.#kinds;
    this.#kinds = new Map(kinds.stored.map((kind) => [kind.type, kind]));
    for (const [type, kind] of before)
      for (const [key, { namespace }] of (this.#kinds.get(type) !== kind && views.objects.get(type)?.all()) || [])
        for (const id of this.#objectChanged(type, namespace, key)) context.enqueue(id);
  }

  #objectChanged(type: string, namespace: string | undefined, key: ObjectKey): string[] {
    const [{ views, kinds, sources, pending }, id] = [this.deps, idOf(type, key)];
    sources.invalidate(id);
    const isSent =
      namespace || type === 'namespaces'
        ? this.#isFederated(namespace ?? key)
        : views.has('placements', 'resource', `${kinds.byType(type)?.kind}/${key}`);
    if (!isSent && !views.has('works', 'source', id)) return [];
    if (!pending.has(id)) return [id];
    // During a rollout, most changes are the controller's own status writes, each of which would cause the next.
    this.#enqueueBatched(id);
    return [];
  }

  enqueuePlacements(namespace: string): void {
    for (const placement of this.deps.views.by('placements', 'namespace', namespace))
      this.deps.context.enqueue(idOf(PLACEMENT_TYPE, keyOfObject(placement)), BATCH_MS);
  }

  #isFederated(namespace = ''): boolean {
    return isFederated(this.deps.views.get('namespaces', namespace)?.metadata);
  }

  #enqueue(type: string | undefined, key: ObjectKey): void {
    if (type) this.deps.context.enqueue(idOf(type, key));
  }

  /** A reconcile visits all members of its object, so the reports of many members share one. */
  #enqueueBatched(id: string, minDelayMs = 0): void {
    this.deps.context.enqueue(id, Math.max(minDelayMs, batchingDelayMs(this.deps.sizes.get(id) ?? 0)));
  }

  /** With `minDelayMs`, the reconciles are batched. */
  #enqueueNamespace(
    namespace: string,
    { placements = this.deps.views.by('placements', 'namespace', namespace), minDelayMs = 0 } = {},
  ): void {
    const { views, kinds, reports } = this.deps;
    const enqueue = (type: string | undefined, key: ObjectKey) =>
      type && minDelayMs > 0 ? this.#enqueueBatched(idOf(type, key), minDelayMs) : this.#enqueue(type, key);
    for (const [type, view] of views.objects)
      for (const { key } of view.by('namespace', namespace)) {
        reports.expect(namespace, idOf(type, key));
        enqueue(type, key);
      }
    enqueue('namespaces', namespace);
    for (const reference of placements.flatMap(({ spec }) => spec.clusterResources ?? []))
      enqueue(resolveKind(kinds.stored, reference)?.type, reference.name);
    this.enqueuePlacements(namespace);
  }

  #namespaceChanged({ key, before, after }: Change<Namespace>): void {
    if (!isFederated((after ?? before)!.metadata) || permittedClustersOf(before) === permittedClustersOf(after)) return;
    const { views } = this.deps;
    for (const placement of views.by('placements', 'namespace', key)) views.forgetSelections(keyOfObject(placement));
    this.#enqueueNamespace(key);
  }

  #placementChanged({ key, before, after }: Change<Placement>): void {
    if (before?.metadata.uid === after?.metadata.uid && deepEqual(before?.spec, after?.spec)) return;
    this.deps.views.forgetSelections(key);
    this.#enqueueNamespace(splitKey(key).namespace!, {
      placements: [before, after].filter((one) => one !== undefined),
    });
  }

  /** Enqueues each object once, instead of once for each member. */
  #membersOpened(): void {
    const { views, timers } = this.deps;
    for (const member of views.all('members')) timers.observe(member.name, member);
    for (const namespace of new Set(views.all('placements').map(({ metadata }) => metadata.namespace!)))
      this.#enqueueNamespace(namespace);
  }

  #memberChanged({ key, before, after }: Change<Member>): void {
    if (deepEqual(before, after)) return;
    const { views, timers, pending, running } = this.deps;
    const { name } = splitKey(key);
    timers.observe(name, after);
    views.updateSelections(name, after);
    const hasLostMore = after?.lostWorks?.some((work) => !before?.lostWorks?.includes(work));
    const selecting = new Set<string>();
    for (const placement of views.all('placements')) {
      const [{ matches }, { namespace = '' }] = [views.selection(placement), placement.metadata];
      const [wasSelected, isSelected] = [before, after].map((member) => member !== undefined && matches(member.labels));
      if (wasSelected || isSelected) selecting.add(namespace);
      if (isSelected && hasLostMore) this.#enqueueNamespace(namespace, { minDelayMs: BATCH_MS });
      if (wasSelected !== isSelected) this.#enqueueNamespace(namespace, { minDelayMs: BATCH_MS });
    }
    // A fence also frees the workloads that were allocated to the member while it was still selected.
    const isFenceChanged = (before?.isFenced ?? false) !== (after?.isFenced ?? false);
    for (const id of [...pending, ...running]) {
      const { namespace } = addressOf(id);
      if (!namespace || selecting.has(namespace) || isFenceChanged) this.#enqueueBatched(id, BATCH_MS);
    }
    // Every member reports a new store generation after a restart of the hub. Only pending objects wait for that.
    if (before && after && deepEqual({ ...before, storeGeneration: 0 }, { ...after, storeGeneration: 0 })) return;
    for (const namespace of selecting) this.enqueuePlacements(namespace);
    for (const { id } of views.by('works', 'member', name)) this.#enqueueBatched(id, BATCH_MS);
  }

  #workChanged({ before, after }: Change<WorkItem>): void {
    const { views, context, kinds } = this.deps;
    const { id, member, namespace, isWorkload, isOperated } = (after ?? before)!;
    this.#enqueueBatched(id);
    if (before?.memberOwnsReplicas !== after?.memberOwnsReplicas) {
      const { type, key } = addressOf(id);
      this.#enqueueAutoscalers(kinds.byType(type)?.kind, key);
    }
    if (after || !(isWorkload || isOperated) || views.has('works', 'workloads', `${member}/${namespace}`)) return;
    for (const work of views.by('works', 'dependencies', `${member}/${namespace}`)) context.enqueue(work.id, BATCH_MS);
  }

  #allocationChanged({ metadata }: Allocation): void {
    const { kind = '', name = '', apiVersion = '' } = metadata.ownerReferences?.[0] ?? {};
    const key = keyOf(metadata.namespace, name);
    this.#enqueue(this.deps.kinds.byGroupAndKind(apiVersion.split('/').at(-2) ?? '', kind)?.type, key);
    this.#enqueueAutoscalers(kind, key);
  }

  #enqueueAutoscalers(kind: string | undefined, key: ObjectKey): void {
    for (const autoscaler of this.deps.views.by('autoscalers', 'target', `${kind}/${key}`))
      this.#enqueue(AUTOSCALER_TYPE, autoscaler.key);
  }
}

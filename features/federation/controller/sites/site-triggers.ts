/** Maps each change to the originals that it concerns. */
import type { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import type { ControllerContext } from '../../../../runtime/reconcile/controller.js';
import type { ViewChange } from '../../../../runtime/views/view.js';
import { PLACEMENT_TYPE } from '../../../../schemas/federation/placement.js';
import { CLAIM_TYPE, CONFIG_TYPES } from '../../../../schemas/federation/site-copies.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { controllerOf, keyOf, keyOfObject, type KubeObject } from '../../../../schemas/meta/object.js';
import { batchingDelayMs } from '../../../../actors/controllers/batching-delay.js';
import { AUTOSCALER_TYPE, type ItemOf, type ViewName } from '../hub-views.js';
import { idOf } from '../objects/object-id.js';
import type { PlacementReports } from '../status/placement-reports.js';
import type { CopiedTypeItem, Copy } from './copy-view.js';
import type { SiteViews } from './site-views.js';
import { QUEUE_TYPE } from './deferred-queue.js';

/** Batches the changes of a Placement's objects. */
const BATCH_MS = 100;

type Change<P> = Omit<ViewChange<P>, 'revision'>;

export class SiteTriggers {
  readonly #epochs = new Map<string, number>();
  /** The namespaces whose selections have changed, and whose originals are about to be enqueued. */
  readonly #due = new Set<string>();
  #hasOpened = false;

  readonly #handlers: { readonly [N in ViewName]?: (change: Change<ItemOf<N>>) => void } = {
    namespaces: ({ key, before, after }) => {
      if (!after) this.#epochs.delete(key);
      else if (!before) this.#selectionChanged(key);
    },
    members: ({ before, after }) => {
      if (!deepEqual(before, after)) for (const namespace of this.#epochs.keys()) this.#selectionChanged(namespace);
    },
    placements: ({ before, after }) => {
      if (before?.metadata.uid !== after?.metadata.uid || !deepEqual(before?.spec, after?.spec))
        this.#selectionChanged((after ?? before)!.metadata.namespace!);
    },
    allocations: ({ before, after }) => this.#enqueueOwner((after ?? before)!),
    replicaSets: ({ before, after }) => this.#enqueueOwner((after ?? before)!),
    autoscalers: ({ before, after }) => {
      for (const one of deepEqual(before, after) ? [] : [before, after])
        if (one) this.#enqueueOriginal(one.target.kind, keyOf(one.namespace, one.target.name));
    },
  };

  constructor(
    private readonly context: ControllerContext,
    private readonly kinds: KindCatalog,
    private readonly views: SiteViews,
    private readonly reports: PlacementReports,
  ) {}

  /** Changes whenever the pods of a namespace may have to use other copies of ConfigMaps, Secrets or claims. */
  epochOf(namespace: string): number {
    return this.#epochs.get(namespace) ?? 0;
  }

  /** Follows views that have just been opened. */
  follow(names: readonly ViewName[]): void {
    const { context, views } = this;
    for (const name of names) this.#follow(name);
    if (!this.#hasOpened) {
      for (const [type, view] of views.copied)
        context.watchChanges(view, (one) => (this.#objectChanged(type, one), []));
      for (const view of views.retained) context.watch(view, (_, key) => [idOf(view.type, key)]);
      context.watchChanges(views.nodes, ({ before, after }) => {
        if (deepEqual(before, after)) return [];
        if (before?.isReady === false && after?.isReady) views.returnedAtMs.set(after.site, context.clock.now());
        if (before && !views.hasNodes(before.site)) views.returnedAtMs.delete(before.site);
        for (const node of [before, after]) if (node) this.#nodeChanged(node.site);
        return [];
      });
    }
    this.#hasOpened = true;
    if (names.length > 0) for (const { metadata } of views.all('namespaces')) this.#selectionChanged(metadata.name);
  }

  enqueuePlacements(namespace: string): void {
    for (const placement of this.views.by('placements', 'namespace', namespace))
      this.context.enqueue(idOf(PLACEMENT_TYPE, keyOfObject(placement)), BATCH_MS);
  }

  /** Enqueues all originals of a namespace. It is the reconcile of the namespace's own ID. */
  enqueueOriginals(namespace: string): void {
    const isReselected = this.#due.delete(namespace);
    for (const [type, view] of this.views.copied)
      for (const { key } of view.by('originals', namespace)) {
        if (isReselected) this.reports.expect(namespace, idOf(type, key));
        this.context.enqueue(idOf(type, key));
      }
    this.#enqueueQueues(namespace, this.views.deferredIn(namespace));
    this.enqueuePlacements(namespace);
  }

  /** Whether the reports of the namespace's objects are outdated, and not marked as such yet. */
  isDue(namespace: string): boolean {
    return this.#due.has(namespace);
  }

  #enqueueQueues(namespace: string, copies: readonly Copy[]): void {
    for (const { site, deferral } of copies)
      if (deferral) this.context.enqueue(idOf(QUEUE_TYPE, keyOf(namespace, site)));
  }

  #follow<N extends ViewName>(name: N): void {
    this.context.watchChanges(this.views.view(name)!, (change) => (this.#handlers[name]?.(change), []));
  }

  /** A reconcile visits all sites, so the changes of many sites share one. */
  #enqueueBatched(id: string): void {
    this.context.enqueue(id, batchingDelayMs(this.views.view('members')?.size ?? 0));
  }

  #selectionChanged(namespace: string): void {
    if (!this.views.isForSites(namespace)) return;
    this.views.forgetSelections();
    this.#epochs.set(namespace, this.epochOf(namespace) + 1);
    this.#due.add(namespace);
    this.#enqueueBatched(idOf('namespaces', namespace));
  }

  #nodeChanged(site: string): void {
    const { views } = this;
    const member = views.member(site);
    views.updateSelections(site, member);
    for (const placement of views.all('placements'))
      if (!member || views.selection(placement).matches(member.labels))
        this.#enqueueBatched(idOf('namespaces', placement.metadata.namespace!));
  }

  #enqueueOwner({ metadata }: Pick<KubeObject, 'metadata'>): void {
    const owner = controllerOf({ metadata });
    if (owner) this.#enqueueOriginal(owner.kind, keyOf(metadata.namespace, owner.name));
  }

  #enqueueOriginal(kind: string, key: string): void {
    for (const [type, view] of this.views.copied) {
      const item = view.get(key);
      if (item?.isOriginal && this.kinds.byType(type)!.kind === kind && this.views.isForSites(item.namespace))
        this.#enqueueBatched(idOf(type, key));
    }
  }

  #objectChanged(type: string, { key, before, after }: Change<CopiedTypeItem>): void {
    const { context, views } = this;
    const { namespace, copy = before?.copy } = (after ?? before)!;
    if (!views.isForSites(namespace)) return;
    if (before?.isShared === false || after?.isShared === false) context.enqueue(idOf(type, key));
    if (type === 'jobs.batch') this.#enqueueQueues(namespace, copy ? [copy] : views.copiesOf(type, key));
    // The site's workloads may be waiting for it.
    if (copy?.deferral && (!after || copy.isAtRest)) this.#enqueueBatched(idOf('namespaces', namespace));
    if (copy) {
      this.#enqueueBatched(idOf(type, copy.originalKey));
      const hasStopped = !after || (copy.isAtRest && !before?.copy?.isAtRest);
      if (hasStopped && !views.runsWorkloads(namespace, copy.site)) this.#enqueueBatched(idOf('namespaces', namespace));
      const target = `${this.kinds.byType(type)!.kind}/${copy.originalKey}`;
      for (const autoscaler of before && after ? [] : views.by('autoscalers', 'target', target))
        this.#enqueueBatched(idOf(AUTOSCALER_TYPE, autoscaler.key));
    }
    if (!deepEqual(before?.claimStems, after?.claimStems)) this.#selectionChanged(namespace);
    // Pods refer to the copy of a missing object, and to the object itself if it turns out to be shared.
    const isReferenced = CONFIG_TYPES.includes(type) || type === CLAIM_TYPE;
    if (isReferenced && !copy && Boolean(before?.isShared) !== Boolean(after?.isShared))
      this.#selectionChanged(namespace);
  }
}

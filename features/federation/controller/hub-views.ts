/** The controller's views. A type whose CRD is not installed has an empty one. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';
import { type Allocation, ALLOCATION_TYPE } from '../../../schemas/federation/allocation.js';
import { profileKeyOf } from '../../../schemas/federation/cluster-profile.js';
import { type Placement, PLACEMENT_TYPE } from '../../../schemas/federation/placement.js';
import { isPropagatedObject, isPropagatedType } from '../../../schemas/federation/propagated-types.js';
import {
  type HorizontalPodAutoscaler,
  keyOf,
  keyOfObject,
  type Namespace,
  type ObjectKey,
  type OwnershipInfo,
} from '../../../schemas/meta/object.js';
import { namespacesView } from '../../../actors/controllers/namespaces/namespace-view.js';
import { objectsView } from '../../../actors/controllers/object-view.js';
import { replicaSetsView } from '../../../actors/controllers/workloads/replica-set-workload.js';
import { type Member, membersView, selectionOf } from './members.js';
import { worksView } from './objects/work-view.js';
import { Selection } from './selection.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';
import { referencesIn } from './objects/references.js';

export const AUTOSCALER_TYPE = 'horizontalpodautoscalers.autoscaling';

export interface Autoscaler {
  readonly key: ObjectKey;
  readonly namespace: string;
  readonly target: { readonly group: string; readonly kind: string; readonly name: string };
}

function autoscalerOf({ metadata, spec }: HorizontalPodAutoscaler, key: ObjectKey): Autoscaler {
  const { apiVersion = '', kind, name } = spec!.scaleTargetRef;
  const target = { group: apiVersion.includes('/') ? apiVersion.split('/')[0]! : '', kind, name };
  return { key, namespace: metadata.namespace ?? '', target };
}

const autoscalers: ViewSpec<Autoscaler> = {
  type: AUTOSCALER_TYPE,
  project: (object, key) =>
    isPropagatedObject(AUTOSCALER_TYPE, object) ? autoscalerOf(object as HorizontalPodAutoscaler, key) : undefined,
  indexes: { target: ({ namespace, target }) => [`${target.kind}/${keyOf(namespace, target.name)}`] },
};

const placements: ViewSpec<Placement> = {
  type: PLACEMENT_TYPE,
  project: (object) => (object.metadata.deletionTimestamp || object['spec']?.sites ? undefined : (object as Placement)),
  indexes: {
    namespace: ({ metadata }) => [metadata.namespace ?? ''],
    resource: ({ spec }) => (spec.clusterResources ?? []).map(({ kind, name }) => `${kind}/${name}`),
  },
};

/** `member` and `failedOver` are indexed by `namespace/placement/member`, and `holder` by `namespace/member`. */
const allocations: ViewSpec<Allocation> = {
  type: ALLOCATION_TYPE,
  project: (object) => (object['spec'] ? (object as Allocation) : undefined),
  indexes: {
    member: ({ metadata, spec }) =>
      spec.mode === 'Divide'
        ? spec.clusters
            .filter((one) => one.replicas > 0)
            .map(({ name }) => `${metadata.namespace}/${spec.placement}/${name}`)
        : [],
    holder: ({ metadata, spec }) => spec.clusters.map(({ name }) => `${metadata.namespace}/${name}`),
    references: ({ metadata, spec }) => referencesIn(metadata.namespace, spec.approved),
    failedOver: ({ metadata, spec }) =>
      spec.clusters
        .filter((one) => one.failedOver)
        .map(({ name }) => `${metadata.namespace}/${spec.placement}/${name}`),
  },
};

export const memberSpecs = {
  namespaces: namespacesView,
  members: membersView,
  works: worksView,
  replicaSets: replicaSetsView,
  placements,
  allocations,
  autoscalers,
};

export type ViewName = keyof typeof memberSpecs;
export type ItemOf<N extends ViewName> = (typeof memberSpecs)[N] extends ViewSpec<infer P> ? P : never;

export class HubViews {
  /** The metadata of all types that can go to members. */
  readonly objects = new Map<string, View<OwnershipInfo>>();
  readonly #named = new Map<ViewName, View<unknown>>();
  /** By Placement. */
  readonly #selections = new Map<ObjectKey, Selection>();

  constructor(
    private readonly views: Views,
    private readonly kinds: KindCatalog,
    private readonly specs: Partial<typeof memberSpecs> = memberSpecs,
    private readonly isFollowed = isPropagatedType,
  ) {}

  /** Opens the views of the types that are defined now, and returns those that were not open yet. */
  async open(): Promise<{ readonly named: readonly ViewName[]; readonly types: readonly string[] }> {
    const openAll = <K, P>(all: readonly (readonly [K, ViewSpec<P>])[]) =>
      Promise.all(all.map(async ([name, spec]) => [name, await this.views.of(spec)] as const));
    const defined = Object.entries(this.specs).filter(([, { type }]) => this.kinds.byType(type));
    const propagated = this.kinds.stored.filter(({ type }) => this.isFollowed(type));
    const [named, objects] = await Promise.all([
      openAll(defined as [ViewName, ViewSpec<unknown>][]),
      openAll(propagated.map(({ type }) => [type, objectsView(type)] as const)),
    ]);
    this.forgetSelections();
    return { named: replaceAll(this.#named, named), types: replaceAll(this.objects, objects) };
  }

  /**
   * Throws if an object of the namespace, or a cluster-scoped one, could be withdrawn or placed twice because something
   * outside its namespace is unreadable.
   */
  assertComplete(namespace: string | undefined): void {
    assertReadable(this.view('members'));
    assertReadable(this.view('works'));
    assertReadable(this.view('placements'), namespace);
    const error = namespace && this.view('namespaces')?.unreadable?.get(namespace);
    if (error) throw error;
  }

  view<N extends ViewName>(name: N): View<ItemOf<N>> | undefined {
    return this.#named.get(name) as View<ItemOf<N>> | undefined;
  }

  get<N extends ViewName>(name: N, key: ObjectKey): ItemOf<N> | undefined {
    return this.view(name)?.get(key);
  }

  all<N extends ViewName>(name: N): ItemOf<N>[] {
    return Array.from(this.view(name)?.all() ?? [], ([, item]) => item);
  }

  by<N extends ViewName>(name: N, index: string, value: string): ItemOf<N>[] {
    return [...(this.view(name)?.by(index, value) ?? [])];
  }

  has(name: ViewName, index: string, value: string): boolean {
    return this.view(name)?.by(index, value).next().done === false;
  }

  /** The views of what has been delivered. Each has the index `references`. */
  referrers(): (View<unknown> | undefined)[] {
    return [this.view('works')];
  }

  /** Whether something that has been delivered names this ConfigMap, Secret or ServiceAccount. */
  isReferenced(id: string): boolean {
    return this.referrers().some((view) => view?.by('references', id).next().done === false);
  }

  member(name: string): Member | undefined {
    return this.get('members', profileKeyOf(name));
  }

  namespaceOf({ metadata }: Placement): Namespace | undefined {
    return this.get('namespaces', metadata.namespace ?? '');
  }

  selection(placement: Placement): Selection {
    const key = keyOfObject(placement);
    const known = this.#selections.get(key);
    if (known) return known;
    const members = this.all('members').map(({ name }) => this.member(name)!);
    const selection = new Selection(selectionOf(placement, this.namespaceOf(placement)), members);
    this.#selections.set(key, selection);
    return selection;
  }

  /** In the order of their names. */
  selectedBy(placement: Placement): ReadonlyMap<string, Member> {
    return this.selection(placement).members;
  }

  /** Call with each change of a member. */
  updateSelections(name: string, member: Member | undefined): void {
    for (const selection of this.#selections.values()) selection.update(name, member);
  }

  /** Call when a Placement or its namespace's annotation has changed. Without a key, it applies to all. */
  forgetSelections(placement?: ObjectKey): void {
    if (placement) this.#selections.delete(placement);
    else this.#selections.clear();
  }
}

/** Returns the keys whose values are new. */
function replaceAll<K, V>(map: Map<K, V>, entries: readonly (readonly [K, V])[]): K[] {
  const added = entries.filter(([key, value]) => map.get(key) !== value).map(([key]) => key);
  map.clear();
  for (const [key, value] of entries) map.set(key, value);
  return added;
}

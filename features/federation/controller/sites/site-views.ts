/** The hub's views, with the Sites as members and only the Placements that select sites. */
import type { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import type { View, Views, ViewSpec } from '../../../../runtime/views/view.js';
import { isForSites } from '../../../../schemas/federation/federated-namespace.js';
import type { Placement } from '../../../../schemas/federation/placement.js';
import { COPIED_TYPES, COPIED_WORKLOAD_TYPES } from '../../../../schemas/federation/site-copies.js';
import { withSitesAsClusters } from '../../../../schemas/federation/site-placement.js';
import { keyOf, type ObjectKey } from '../../../../schemas/meta/object.js';
import { SITE_LABEL, SITE_TYPE } from '../../../../schemas/sites/site.js';
import { isSiteOnline, type SiteNode, siteNodesView } from '../../../../actors/controllers/site-nodes-view.js';
import { type Autoscaler, AUTOSCALER_TYPE, HubViews, memberSpecs } from '../hub-views.js';
import type { Member } from '../members.js';
import { type CopiedTypeItem, copiedTypeView, type Copy, isOriginal, withoutOwners } from './copy-view.js';
import { assertReadable } from '../../../../runtime/views/unreadable.js';
import { RETAINED_TYPES, retainedFrom } from '../../../../schemas/federation/retained-objects.js';
import { referencesIn } from '../objects/references.js';

/** Each is offline, because a projection cannot see the nodes. */
const members: ViewSpec<Member> = {
  type: SITE_TYPE,
  project: ({ metadata: { name, labels } }) => ({
    name,
    labels: Object.setPrototypeOf({ ...labels, [SITE_LABEL]: name }, null), // `constructor` is a valid label.
    isActive: false,
    isSilent: true,
    isFenced: false,
    isHeld: false,
    storeGeneration: undefined,
  }),
};

const placements: ViewSpec<Placement> = {
  ...memberSpecs.placements,
  project(object) {
    const { metadata, spec } = object as Placement;
    return metadata.deletionTimestamp || !spec?.sites ? undefined : { ...object, spec: withSitesAsClusters(spec) };
  },
};

const autoscalers: ViewSpec<Autoscaler> = {
  ...memberSpecs.autoscalers,
  project: (object, key) =>
    isOriginal(AUTOSCALER_TYPE, object) ? memberSpecs.autoscalers.project(withoutOwners(object), key) : undefined,
};

/** An item lists the pull Secrets of a retained ServiceAccount. */
const retainedSpecs = RETAINED_TYPES.map(
  (type): ViewSpec<readonly string[]> => ({
    type,
    project: (object) =>
      retainedFrom(object) && referencesIn(object.metadata.namespace, { imagePullSecrets: object['imagePullSecrets'] }),
    indexes: { references: (ids) => ids },
  }),
);

const { namespaces, replicaSets, allocations } = memberSpecs;

export class SiteViews extends HubViews {
  /** By type. They, `retained` and `nodes` are open after the first `open`. */
  readonly copied = new Map<string, View<CopiedTypeItem>>();
  retained: readonly View<readonly string[]>[] = [];
  nodes!: View<SiteNode>;
  /** When a node of each site was last seen to become ready. A Node's own condition has the time of its agent's start. */
  readonly returnedAtMs = new Map<string, number>();
  readonly #online = new WeakMap<Member, Member>();

  constructor(
    private readonly source: Views,
    kinds: KindCatalog,
  ) {
    super(source, kinds, { namespaces, replicaSets, allocations, members, placements, autoscalers }, () => false);
  }

  override async open(): ReturnType<HubViews['open']> {
    this.nodes = await this.source.of(siteNodesView);
    for (const type of COPIED_TYPES) this.copied.set(type, await this.source.of(copiedTypeView(type)));
    this.retained = await Promise.all(retainedSpecs.map((spec) => this.source.of(spec)));
    return super.open();
  }

  override assertComplete(namespace: string | undefined): void {
    super.assertComplete(namespace);
    assertReadable(this.nodes);
  }

  override member(name: string): Member | undefined {
    const site = this.get('members', name);
    if (!site || !isSiteOnline(this.nodes, name)) return site;
    if (!this.#online.has(site)) this.#online.set(site, { ...site, isActive: true, isSilent: false });
    return this.#online.get(site);
  }

  override referrers(): View<unknown>[] {
    return [...COPIED_WORKLOAD_TYPES.map((type) => this.copied.get(type)!), ...this.retained];
  }

  /** The deferred Jobs of a namespace, or of `namespace/site`. */
  deferredIn(place: string): Copy[] {
    return Array.from(this.copied.get('jobs.batch')!.by('deferred', place), ({ copy }) => copy!);
  }

  hasNodes(site: string): boolean {
    return this.nodes.by('site', site).next().done === false;
  }

  runsWorkloads(namespace: string | undefined, site: string): boolean {
    return COPIED_WORKLOAD_TYPES.some((type) => !this.copied.get(type)!.by('site', keyOf(namespace, site)).next().done);
  }

  isForSites(namespace = ''): boolean {
    return isForSites(this.get('namespaces', namespace)?.metadata);
  }

  copiesOf(type: string, original: ObjectKey): Copy[] {
    return Array.from(this.copied.get(type)!.by('copies', original), ({ copy }) => copy!);
  }
}

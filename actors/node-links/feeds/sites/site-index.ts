/** Keeps the site tables up to date from this process's caches. */
import { isDeepStrictEqual } from 'node:util';
import { namespaceOf } from '../../../../networking/gateway-api/gateway-sources.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from '../../../../runtime/views/resource-cache.js';
import { customResourceDefinition } from '../../../../schemas/custom/custom-resource-definition.js';
import { ingressProxyNodeFeed } from '../../../../schemas/messages/ingress-proxy-node-feed.js';
import type { NodeFeed } from '../../../../schemas/messages/node-link-feeds.js';
import { peerFeed } from '../../../../schemas/messages/peer-feed.js';
import { podRangesFeed } from '../../../../schemas/messages/pod-ranges-feed.js';
import { type EndpointItem, endpointSliceFeed, serviceFeed } from '../../../../schemas/messages/service-feeds.js';
import { zoneFeed } from '../../../../schemas/messages/zone-feed.js';
import type { Labels } from '../../../../schemas/meta/label-selector.js';
import type { Node, Service } from '../../../../schemas/meta/object.js';
import { siteOfNode } from '../../../../schemas/sites/site.js';
import type { PodsByNode } from '../../pods-by-node.js';
import { followType } from '../follow-type.js';
import { tryItem } from '../../../../runtime/process/skipped-items.js';
import { type Filing, filings, labelGroups } from './filings.js';
import { groups, type NodeRow, SiteTables } from './site-tables.js';
import { neighborFeed } from '../../../../schemas/sites/neighbors.js';

/** The API and the cluster DNS, which every pod needs. */
const ALWAYS_SHARED: ReadonlySet<string> = new Set(['default/kubernetes', 'kube-system/kube-dns']);

export class SiteIndex {
  readonly tables = new SiteTables();
  /** Called after a node was created or deleted, or has changed its site. */
  onNodeMoved: (node: string) => void = () => {};

  private constructor(
    private readonly pods: PodsByNode,
    private readonly podCache: ResourceCache,
    private readonly sliceCache: ResourceCache,
  ) {}

  /** Rejects while the store is unavailable. */
  static async open(caches: ResourceCaches, pods: PodsByNode): Promise<SiteIndex> {
    // Load first, so that a failure leaves no subscription behind.
    const builtIn = [...filings.map(({ feed }) => feed), serviceFeed].filter(({ isCustom }) => !isCustom);
    await Promise.all([...builtIn, customResourceDefinition].map(({ type }) => caches.of(type)));
    const index = new SiteIndex(pods, await pods.cache(), await caches.of(endpointSliceFeed.type));
    const follow = (type: Pick<NodeFeed<unknown>, 'type' | 'isCustom'>, file: FileEntry) =>
      followType(caches, type, (entries) => {
        for (const [key, entry] of entries) tryItem('site-feeds', `${type.type}/${key}`, () => file(key, entry));
      });
    await follow({ type: 'nodes' }, (key, entry) => index.#fileNode(key, entry));
    await follow(serviceFeed, (key, entry) => index.#fileService(key, entry));
    await follow(endpointSliceFeed, (key, entry) => index.#fileSlice(key, entry));
    await follow({ type: 'pods' }, (key, entry) => {
      if (!index.#isFiled(entry)) index.#filePod(key, entry);
    });
    await Promise.all(filings.map((filing) => follow(filing.feed, (key, entry) => index.#file(filing, key, entry))));
    return index;
  }

  node(name: string): NodeRow | undefined {
    return this.tables.nodes.read(groups.key(name)).get(name);
  }

  #file({ feed, groupsOf }: Filing<unknown>, key: string, entry: CacheEntry | undefined): void {
    const item = entry && feed.project(entry.object);
    const all = item === undefined ? [] : [groups.key(key), ...labelGroups(entry!), ...groupsOf(item, key)];
    this.tables.of(feed).set(key, inEach(all, item));
  }

  #fileNode(name: string, entry: CacheEntry | undefined): void {
    const [before, row] = [this.node(name), entry && nodeRow(entry.object as Node)];
    const location = row?.site === undefined ? (row?.range?.isHub ? [groups.hubs] : []) : [groups.site(row.site)];
    this.tables.nodes.set(name, row && inEach([groups.key(name), ...location], row));
    if (before && row && before.site === row.site) return;
    const slices = [...this.tables.slices.read(groups.node(name)).keys()];
    for (const key of slices) this.#fileSlice(key, this.sliceCache.get(key));
    if (before?.site !== row?.site)
      for (const pod of this.pods.entries(this.podCache, name)) this.#filePod(pod.key, pod);
    this.onNodeMoved(name);
  }

  #fileService(key: string, entry: CacheEntry | undefined): void {
    const namespace = namespaceOf(key);
    const { spec } = (entry?.object ?? {}) as Partial<Service>;
    const hasSelector = spec?.type !== 'ExternalName' && Object.keys(spec?.selector ?? {}).length > 0;
    const selector = hasSelector ? spec?.selector : undefined;
    const groupsOf = () => {
      if (ALWAYS_SHARED.has(key)) return [groups.shared];
      return selector ? [] : [groups.selectorless(namespace)];
    };
    this.#file({ feed: serviceFeed, groupsOf }, key, entry);
    const group = groups.namespace(namespace);
    const before = this.tables.selectors.read(group).get(key);
    if (isDeepStrictEqual(before, selector)) return;
    this.tables.selectors.set(key, selector && inEach([group], selector));
    const pods = [...this.tables.pods.read(group)];
    for (const [pod, { labels }] of pods)
      if (selects(before, labels) !== selects(selector, labels)) this.#filePod(pod, this.podCache.get(pod));
  }

  #fileSlice(key: string, entry: CacheEntry | undefined): void {
    const item = entry && endpointSliceFeed.project(entry.object);
    if (!item) return this.tables.slices.set(key);
    const ends = new Map<string, EndpointItem[]>();
    for (const end of item.ends)
      for (const group of this.#groupsOfEndpoint(item.service, end)) ends.set(group, [...(ends.get(group) ?? []), end]);
    this.tables.slices.set(key, new Map(Array.from(ends, ([group, own]) => [group, { ...item, ends: own }])));
  }

  /** No site receives an endpoint on a deleted node, which may have been in another site. */
  #groupsOfEndpoint(service: string, { node }: EndpointItem): string[] {
    if (node === undefined) return [groups.nodeless(service), groups.outside(service)];
    const row = this.node(node);
    if (!row) return [groups.node(node)];
    return [groups.node(node), row.site === undefined ? groups.outside(service) : groups.site(row.site)];
  }

  /** True after the most frequent change, that of a pod's status. */
  #isFiled(pod: CacheEntry | undefined): boolean {
    const site = this.#siteOfPod(pod);
    const row = site === undefined ? undefined : this.tables.pods.read(groups.site(site)).get(pod!.key);
    return row !== undefined && isDeepStrictEqual(row.labels, pod!.labels);
  }

  #siteOfPod(pod: CacheEntry | undefined): string | undefined {
    return pod && this.node(pod.fields?.['spec.nodeName'] ?? '')?.site;
  }

  #filePod(key: string, entry: CacheEntry | undefined): void {
    const site = this.#siteOfPod(entry);
    if (site === undefined) return this.tables.pods.set(key);
    const [namespace, { labels }] = [namespaceOf(key), entry!];
    const selectors = this.tables.selectors.read(groups.namespace(namespace));
    const services = [...selectors.keys()].filter((service) => selects(selectors.get(service), labels));
    const row = { namespace, labels, services };
    this.tables.pods.set(key, inEach([groups.site(site), groups.namespace(namespace)], row));
  }
}

type FileEntry = (key: string, entry: CacheEntry | undefined) => void;

const inEach = <Row>(all: readonly string[], row: Row): Map<string, Row> => new Map(all.map((group) => [group, row]));

const selects = (selector: Labels | undefined, labels: Labels | undefined): boolean =>
  selector !== undefined && Object.entries(selector).every(([name, value]) => labels?.[name] === value);

const nodeRow = (node: Node): NodeRow => ({
  site: siteOfNode(node) || undefined,
  addresses: (node.status?.addresses ?? []).map(({ address }) => address),
  range: podRangesFeed.project(node),
  zone: zoneFeed.project(node),
  neighbor: neighborFeed.project(node),
  peer: peerFeed.project(node),
  isProxy: ingressProxyNodeFeed.project(node),
});

/** The cluster's objects, filed in the groups that a site's view looks up. */
import { namespaceFeed } from '../../../../schemas/messages/namespace-feed.js';
import type { NodeFeed } from '../../../../schemas/messages/node-link-feeds.js';
import type { PeerItem } from '../../../../schemas/messages/peer-feed.js';
import type { PodRangeItem } from '../../../../schemas/messages/pod-ranges-feed.js';
import type { EndpointSliceItem } from '../../../../schemas/messages/service-feeds.js';
import type { Labels } from '../../../../schemas/meta/label-selector.js';
import { type TableReader, TrackedTable } from './tracked-table.js';
import type { NeighborItem } from '../../../../schemas/sites/neighbors.js';

/** The names of the groups. */
export const groups = {
  all: 'all',
  /** Objects that are labelled for all sites. */
  shared: 'shared',
  /** Control-plane nodes that relay pod traffic. */
  hubs: 'hubs',
  key: (key: string) => `key ${key}`,
  /** Objects that are labelled for the site, and the pods and endpoints on its nodes. */
  site: (site: string) => `site ${site}`,
  namespace: (namespace: string) => `namespace ${namespace}`,
  /** Services without a selector. */
  selectorless: (namespace: string) => `selectorless ${namespace}`,
  /** Slices with an endpoint on the node. */
  node: (node: string) => `node ${node}`,
  /** A Service's endpoints that are on no node. */
  nodeless: (service: string) => `nodeless ${service}`,
  /** A Service's endpoints that are in no site, including those on no node. */
  outside: (service: string) => `outside ${service}`,
  /** Ingresses, routes and BackendTLSPolicies that refer to the Service. */
  backend: (service: string) => `backend ${service}`,
  /** Ingresses that restrict access to a host, and routes that restrict access at a parent. */
  guards: (hostOrParent: string) => `guards ${hostOrParent}`,
} as const;

export interface NodeRow {
  readonly site: string | undefined;
  readonly addresses: readonly string[];
  readonly range: PodRangeItem | undefined;
  readonly zone: string | undefined;
  readonly neighbor: NeighborItem | undefined;
  readonly peer: PeerItem | undefined;
  readonly isProxy: true | undefined;
}

/** A pod on a node of a site. */
export interface PodRow {
  readonly namespace: string;
  readonly labels: Labels | undefined;
  /** The Services that select it. */
  readonly services: readonly string[];
}

export class SiteTables {
  readonly nodes = new TrackedTable<NodeRow>();
  readonly pods = new TrackedTable<PodRow>();
  /** The selectors of Services, by namespace. */
  readonly selectors = new TrackedTable<Labels>();
  /** Each row has only the endpoints that belong to its group. */
  readonly slices = new TrackedTable<EndpointSliceItem>();
  readonly #byFeed = new Map<string, TrackedTable<unknown>>();

  /** The table of a feed's items. */
  of<Item>({ name }: NodeFeed<Item>): TrackedTable<Item> {
    const table = this.#byFeed.get(name) ?? new TrackedTable();
    this.#byFeed.set(name, table);
    return table as TrackedTable<Item>; // Each name has one declaration, and so one type of item.
  }
}

/** One computation's access to the tables. */
export class TableQuery {
  constructor(
    readonly tables: SiteTables,
    readonly reader: TableReader,
  ) {}

  read<Item>(feed: NodeFeed<Item>, group: string): ReadonlyMap<string, Item> {
    return this.tables.of(feed).read(group, this.reader);
  }

  /** Returns the items of all these groups. */
  readAll<Item>(feed: NodeFeed<Item>, all: Iterable<string>): Map<string, Item> {
    return new Map([...all].flatMap((group) => [...this.read(feed, group)]));
  }

  /** Returns those of the items that exist. */
  pick<Item>(feed: NodeFeed<Item>, keys: Iterable<string>): Map<string, Item> {
    return this.readAll(feed, Array.from(keys, groups.key));
  }

  /** Returns the items that are in the group by their own labels or by those of their namespace. */
  labelled<Item>(feed: NodeFeed<Item>, group: string): Map<string, Item> {
    return this.readAll(feed, [group, ...Array.from(this.read(namespaceFeed, group).keys(), groups.namespace)]);
  }
}

/**
 * Feeds: what every agent may know of the cluster as a whole. A change is one message on a subject that all agents hear (`nodes.<name>`), however many they are.
 * An agent has a copy of each feed that it uses, begins with a snapshot and follows the differences. A copy's position says what is in it: a difference names the
 * position that it follows, and a heartbeat names the agent's, so that whoever has missed something is found and gets a snapshot.
 *
 * A new feed is one declaration here, and one `feeds.hear(…)` in the agent where it is used. actors/node-links/README.md has the steps.
 */
import type { KubeObject } from '../meta/object.js';
import { ingressClassFeed, ingressFeed } from './edge-feeds.js';
import { edgeNodeFeed } from './edge-node-feed.js';
import {
  backendPolicyFeed,
  gatewayClassFeed,
  gatewayFeed,
  grantFeed,
  listenerSetFeed,
  namespaceLabelFeed,
  routeFeeds,
} from '../../networking/gateway-api/gateway-feeds.js';
import { namespaceFeed } from './namespace-feed.js';
import { podRangesFeed } from './pod-ranges-feed.js';
import { endsFeed, serviceFeed } from './service-feeds.js';
import { serviceRangeFeed } from './service-range-feed.js';
import { zoneFeed } from './zone-feed.js';

/** Every node hears it: nothing may be in it that is only for some. */
export interface NodeFeed<Item> {
  /** The last token of its subject. A feed whose items change their form gets a new name, since during an upgrade hosts of both versions serve it. */
  readonly name: string;
  /** The resource type that it follows. */
  readonly type: string;
  /** Somebody may define the type, and take it away, at any time. */
  readonly isCustom?: true;
  /** What agents need of an object, as plain JSON; undefined: nothing. Pure. */
  project(object: KubeObject): Item | undefined;
}

/** A feed as agents know it. One without a projection is told to each node alone, on `down.<node>`. */
export type FeedName<Item> = Pick<NodeFeed<Item>, 'name'> & Partial<NodeFeed<Item>>;

/** RuntimeClass → the handler that the container runtime knows it by. */
export const runtimeHandlers: NodeFeed<string> = {
  name: 'runtime-handlers',
  type: 'runtimeclasses.node.k8s.io',
  project: ({ handler }) => (typeof handler === 'string' ? handler : undefined),
};

export const nodeFeeds: readonly NodeFeed<unknown>[] = [
  runtimeHandlers,
  serviceFeed,
  endsFeed,
  namespaceFeed,
  zoneFeed,
  podRangesFeed,
  serviceRangeFeed,
  ingressFeed,
  ingressClassFeed,
  edgeNodeFeed,
  gatewayClassFeed,
  gatewayFeed,
  listenerSetFeed,
  backendPolicyFeed,
  ...routeFeeds,
  grantFeed,
  namespaceLabelFeed,
];

/** What has changed since `after`. Items go by the keys of their objects. */
export interface FeedDifference<Item = unknown> {
  readonly kind: 'difference';
  /** Where the subject doesn't say it. */
  readonly feed?: string;
  readonly after: string;
  readonly position: string;
  readonly changed: readonly (readonly [key: string, item: Item])[];
  readonly gone: readonly string[];
}

/** One of the pages of everything. */
export interface FeedSnapshot<Item = unknown> {
  readonly kind: 'snapshot';
  readonly feed: string;
  /** For copies at these positions: others are newer, or have been helped already. */
  readonly replaces: readonly string[];
  readonly position: string;
  /** From 0. */
  readonly page: number;
  readonly pages: number;
  readonly items: readonly (readonly [key: string, item: Item])[];
}

/** The position of a copy that has nothing yet. */
export const NOTHING_YET = '';

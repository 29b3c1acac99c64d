/**
 * The routes of pod changes. Every pod is on the route of its namespace and, once it is bound, on that of its node. A
 * pod never leaves a route, because neither can change. The owners of pods are on the routes of their namespaces.
 */
import { parseCanonical } from '../../schemas/meta/canonical.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { slotsOf } from '../snapshots/slots.js';
import type { Selectables, StoredSnapshot } from '../snapshots/snapshot-store.js';
import {
  NAMESPACE_ROUTES,
  namespaceOfKey,
  namespaceRouteOf,
  namespaceRoutesOfShard,
  nodeRouteOf,
  type StorePart,
} from '../snapshots/store-part.js';
import { encodeSummary } from '../../schemas/messages/pod-summary.js';

/** A set of routes as a bit mask: 64 for namespaces, one for each shard of node links, then `SUMMARIES`. */
export type Routes = bigint;

/** Before storage format 4, only pods are routed. */
export const ROUTED_TYPES: readonly string[] = [
  'pods',
  'replicasets.apps',
  'deployments.apps',
  'statefulsets.apps',
  'jobs.batch',
];
export const NO_ROUTES: Routes = 0n;
export const ALL_ROUTES: Routes = -1n;

const NODE_ROUTES = slotsOf('node-link');
const EVERY_NAMESPACE: Routes = (1n << BigInt(NAMESPACE_ROUTES)) - 1n;
/** The summaries of all pods that are on none of the other routes. */
export const SUMMARIES: Routes = 1n << BigInt(NAMESPACE_ROUTES + NODE_ROUTES);
const NODE_NAME = '"nodeName":"';

export const covers = (routes: Routes, wanted: Routes): boolean => (routes & wanted) === wanted;

/** The routes of all namespaces carry every pod. */
export const normalize = (routes: Routes): Routes => (covers(routes, EVERY_NAMESPACE) ? ALL_ROUTES : routes);

export const namespaceRoute = (namespace: string): Routes => 1n << BigInt(namespaceRouteOf(namespace));

export const nodeRoute = (node: string): Routes => 1n << BigInt(NAMESPACE_ROUTES + nodeRouteOf(node));

/** Returns the routes of the namespaces in one of `count` shards. */
export const namespaceShardRoutes = (slot: number, count: number): Routes =>
  namespaceRoutesOfShard(slot, count).reduce((routes, route) => routes | (1n << BigInt(route)), NO_ROUTES);

/** Returns the part of the store that has the objects on these routes. Summaries are made from all pods. */
export function partOf(routes: Routes): StorePart {
  const wanted = covers(routes, SUMMARIES) ? EVERY_NAMESPACE : routes;
  const among = (first: number, count: number): number[] =>
    [...Array(count).keys()].filter((route) => covers(wanted, 1n << BigInt(first + route)));
  return { namespaceRoutes: among(0, NAMESPACE_ROUTES), nodeRoutes: among(NAMESPACE_ROUTES, NODE_ROUTES) };
}

/** A stored pod or a change to one. A marker has no key. */
export interface RoutedState {
  readonly key?: string | undefined;
  readonly bytes?: Uint8Array | undefined;
  readonly object?: KubeObject | undefined;
  readonly selectables?: Selectables | undefined;
}

/** Returns the state as a reader of these routes gets it: whole, as a summary, or not at all. */
export function limitToRoutes<T extends RoutedState>(routes: Routes, state: T): T | undefined {
  if (isOnRoutes(routes, state)) return state;
  if (state.key === undefined || !covers(routes, SUMMARIES)) return undefined;
  return { ...state, bytes: state.bytes && encodeSummary(state.bytes, state.object), object: undefined };
}

export function isOnRoutes(routes: Routes, { key, bytes, object, selectables }: RoutedState): boolean {
  if (key === undefined) return false;
  if (hasNamespaceOfKey(routes, key)) return true;
  if (routes <= EVERY_NAMESPACE) return false;
  if (selectables?.fields) return hasNode(routes, selectables.fields['spec.nodeName']);
  if (!bytes) return true; // The reader must fetch it from the log, and decides then.
  return mentionsNode(routes, bytes) && hasNode(routes, ((object ?? parseCanonical(bytes)) as Pod).spec.nodeName);
}

/** Adds the parsed object if `isOnRoutes` needs it, so that the pod's cache entry need not parse it again. */
export function withNeededObject(routes: Routes, snapshot: StoredSnapshot): StoredSnapshot & RoutedState {
  const { key, bytes } = snapshot;
  const isNeeded = routes > EVERY_NAMESPACE && !hasNamespaceOfKey(routes, key) && mentionsNode(routes, bytes);
  return isNeeded ? { ...snapshot, object: parseCanonical(bytes) } : snapshot;
}

const hasNamespaceOfKey = (routes: Routes, key: string): boolean => covers(routes, namespaceRoute(namespaceOfKey(key)));

const hasNode = (routes: Routes, node: string | undefined): boolean =>
  Boolean(node) && covers(routes, nodeRoute(node!));

/** Much cheaper than parsing, but not enough to decide, because a label may be named `nodeName` too. */
function mentionsNode(routes: Routes, bytes: Uint8Array): boolean {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let at = text.indexOf(NODE_NAME); at >= 0; at = text.indexOf(NODE_NAME, at + 1)) {
    const from = at + NODE_NAME.length;
    if (hasNode(routes, text.toString('utf8', from, text.indexOf('"', from)))) return true;
  }
  return false;
}

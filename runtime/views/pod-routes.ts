/**
 * The routes of pod changes. Every pod is on the route of its namespace and, once it is bound, on that of its node. A
 * pod never leaves a route, because neither can change.
 */
import type { Pod } from '../../schemas/meta/object.js';
import { hashOf, slotOf } from '../snapshots/slots.js';
import type { Selectables } from '../snapshots/snapshot-store.js';

/** A set of routes as a bit mask: 64 for namespaces, then one for each shard of node links. */
export type Routes = bigint;

export const ROUTED_TYPE = 'pods';
export const NO_ROUTES: Routes = 0n;
export const ALL_ROUTES: Routes = -1n;

const NAMESPACE_ROUTES = 64;
const EVERY_NAMESPACE: Routes = (1n << BigInt(NAMESPACE_ROUTES)) - 1n;
const NODE_NAME = '"nodeName":"';

export const covers = (routes: Routes, wanted: Routes): boolean => (routes & wanted) === wanted;

/** The routes of all namespaces carry every pod. */
export const normalize = (routes: Routes): Routes => (covers(routes, EVERY_NAMESPACE) ? ALL_ROUTES : routes);

/** Returns which of `count` shards a namespace belongs to. `count` divides 64. */
export function namespaceShard(namespace: string, count: number): number {
  const hash = hashOf(namespace);
  // The low bits of the hash depend only on the low bits of each character.
  return (Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) >>> 26) % count;
}

export const namespaceRoute = (namespace: string): Routes => 1n << BigInt(namespaceShard(namespace, NAMESPACE_ROUTES));

export const nodeRoute = (node: string): Routes => 1n << BigInt(NAMESPACE_ROUTES + slotOf('node-link', node));

/** Returns the routes of the namespaces in one of `count` shards. */
export function namespaceShardRoutes(slot: number, count: number): Routes {
  let routes = NO_ROUTES;
  for (let route = slot; route < NAMESPACE_ROUTES; route += count) routes |= 1n << BigInt(route);
  return routes;
}

/** A stored pod or a change to one. A marker has no key. */
export interface RoutedState {
  readonly key?: string | undefined;
  readonly bytes?: Uint8Array | undefined;
  readonly selectables?: Selectables | undefined;
}

export function isOnRoutes(routes: Routes, { key, bytes, selectables }: RoutedState): boolean {
  if (key === undefined) return false;
  if (covers(routes, namespaceRoute(key.slice(0, key.indexOf('/'))))) return true;
  const isOwn = (node: string | undefined) => Boolean(node) && covers(routes, nodeRoute(node!));
  if (selectables?.fields) return isOwn(selectables.fields['spec.nodeName']);
  if (!bytes) return true; // The reader must fetch it from the log, and decides then.
  // Parse only the pods that mention one of the nodes. A label may be named `nodeName` too.
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let at = text.indexOf(NODE_NAME); at >= 0; at = text.indexOf(NODE_NAME, at + 1)) {
    const from = at + NODE_NAME.length;
    if (isOwn(text.toString('utf8', from, text.indexOf('"', from))))
      return isOwn((JSON.parse(text.toString()) as Pod).spec.nodeName);
  }
  return false;
}

/** Describes the objects of a type that a reader needs, so that a store with an index can leave out the others. */
import { namespaceShard, slotOf } from './slots.js';

/** Namespaces are divided into this many routes. Every shard count divides it. */
export const NAMESPACE_ROUTES = 64;

/** The union of the three selections, without the keys that `skips` accepts. */
export interface StorePart {
  readonly namespace?: string;
  readonly namespaceRoutes?: readonly number[];
  /** Selects the pods that are bound to the nodes of these shards of node links. */
  readonly nodeRoutes?: readonly number[];
  /** Tells which objects the reader has already. */
  readonly skips?: (key: string) => boolean;
}

export const namespaceOfKey = (key: string): string => key.slice(0, key.indexOf('/'));

export const namespaceRouteOf = (namespace: string): number => namespaceShard(namespace, NAMESPACE_ROUTES);

export const nodeRouteOf = (node: string): number => slotOf('node-link', node);

/** Returns the routes of the namespaces in one of `count` shards. */
export function namespaceRoutesOfShard(slot: number, count: number): number[] {
  return Array.from({ length: NAMESPACE_ROUTES / count }, (_, index) => slot + index * count);
}

/** Whether the part selects the key by its namespace. */
export function hasNamespaceOf({ namespace, namespaceRoutes = [] }: StorePart, key: string): boolean {
  const own = namespaceOfKey(key);
  return own === namespace || namespaceRoutes.includes(namespaceRouteOf(own));
}

/** Whether the part may contain a stored object. */
export function mayContain(part: StorePart, key: string, bytes: Uint8Array): boolean {
  if (part.skips?.(key)) return false;
  if (hasNamespaceOf(part, key)) return true;
  if (!part.nodeRoutes?.length) return false;
  const node = readNodeName(bytes);
  return node === undefined || (node !== '' && part.nodeRoutes.includes(nodeRouteOf(node)));
}

/** Returns the node of a stored pod, '' if it is not bound, or undefined if the bytes are encrypted or damaged. */
export function readNodeName(bytes: Uint8Array): string | undefined {
  try {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
    return (JSON.parse(text) as { spec?: { nodeName?: string } }).spec?.nodeName ?? '';
  } catch {
    return undefined;
  }
}

/** Counts from a store's index. */
export interface IndexedCounts {
  /** The objects of the type. */
  readonly total: number;
  /** Those in the namespace, but at most as many as the caller asked to count. */
  readonly inNamespace: number;
}

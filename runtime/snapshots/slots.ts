/**
 * Maps a key to one of its type's slots. A slot of a type is a shard, the unit of ownership. These are the default
 * counts. They are recorded in the store at the first start and must never change; a ShardLayout overrides them.
 */
const manySlots = 64;
const fewSlots = 8;
const busyTypes = new Set(['pods', 'events', 'leases.coordination.k8s.io']);
const controllerPrefix = 'controller-';

/** Returns the actor type of a controller. It has one shard, unless it is sharded by namespace (Placement). */
export const controllerType = (name: string): string => controllerPrefix + name;

export function slotsOf(type: string): number {
  if (type.startsWith(controllerPrefix) || isThirdPartyType(type)) return 1;
  return busyTypes.has(type) ? manySlots : fewSlots;
}

/**
 * Whether the type's API group is not one of Kubernetes' own. There may be hundreds of such types, most with few
 * objects, so each has a single shard and the types as a whole are spread over the hosts.
 */
function isThirdPartyType(type: string): boolean {
  const group = type.slice(type.indexOf('.') + 1);
  return group.length < type.length && group.includes('.') && !group.endsWith('.k8s.io');
}

export const slotOf = (type: string, key: string): number => slotOfHash(type, hashOf(key));

/**
 * FNV-1a over UTF-16 code units, which equal the bytes for Kubernetes names. Pass the hash of a prefix as `prefixHash`
 * to continue from it.
 */
export function hashOf(text: string, prefixHash = 0x811c9dc5): number {
  let hash = prefixHash;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}

export const slotOfHash = (type: string, hash: number): number => (hash >>> 0) % slotsOf(type);

/** Returns which of `count` shards a namespace belongs to. `count` divides 64. */
export function namespaceShard(namespace: string, count: number): number {
  const hash = hashOf(namespace);
  // The low bits of the hash depend only on the low bits of each character.
  return (Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) >>> 26) % count;
}

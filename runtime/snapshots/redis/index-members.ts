/**
 * The members of a type's index, a sorted set in which all scores are equal. A member is one character for a route,
 * followed by an object's key, so a route and a namespace are both ranges. A bound pod has a second member for its node.
 * The index may have members too many, but lacks none.
 */
import { slotsOf } from '../slots.js';
import type { CommitEntry, StoredSnapshot, StoreType } from '../snapshot-store.js';
import {
  NAMESPACE_ROUTES,
  namespaceOfKey,
  namespaceRouteOf,
  nodeRouteOf,
  readNodeName,
  type StorePart,
} from '../store-part.js';

const FIRST_MARK = '0'.charCodeAt(0);
const NODE_ROUTES = slotsOf('node-link');
const JSON_START = '{'.charCodeAt(0);

const namespaceMark = (route: number): string => String.fromCharCode(FIRST_MARK + route);
const nodeMark = (route: number): string => namespaceMark(NAMESPACE_ROUTES + route);
/** The store cannot read an encrypted pod's node, so such a pod is on the route of every node. */
const UNKNOWN_NODE_MARK = nodeMark(NODE_ROUTES);
const ALL_NODE_MARKS = Array.from({ length: NODE_ROUTES + 1 }, (_, route) => nodeMark(route));

const namespacePrefix = (namespace: string): string => `${namespaceMark(namespaceRouteOf(namespace))}${namespace}/`;

const namespaceMember = (key: string): string => namespaceMark(namespaceRouteOf(namespaceOfKey(key))) + key;

export const keyOfMember = (member: string): string => member.slice(1);

function nodeMembers(key: string, node: string | undefined): string[] {
  if (node === '') return [];
  return [(node === undefined ? UNKNOWN_NODE_MARK : nodeMark(nodeRouteOf(node))) + key];
}

/** Returns all members of a stored object. The first is that of its namespace. */
export function membersOf(type: StoreType, { key, bytes }: StoredSnapshot): string[] {
  return [namespaceMember(key), ...(type === 'pods' ? nodeMembers(key, readNodeName(bytes)) : [])];
}

/** Returns the members that a put adds or a delete removes. For a create and a delete, the first is the namespace's. */
export function changedMembers(type: StoreType, entry: CommitEntry): string[] {
  const { key, expected, write } = entry;
  if (!key?.includes('/')) return [];
  if (write.kind === 'delete')
    return [namespaceMember(key), ...(type === 'pods' ? ALL_NODE_MARKS.map((mark) => mark + key) : [])];
  if (write.kind !== 'put') return [];
  const ofNode = type === 'pods' ? addedNodeMembers(key, write.bytes, entry) : [];
  return expected ? ofNode : [namespaceMember(key), ...ofNode];
}

function addedNodeMembers(key: string, bytes: Uint8Array, { expected, previous, selectables }: CommitEntry): string[] {
  if (bytes[0] !== JSON_START || !selectables?.fields) return nodeMembers(key, readNodeName(bytes));
  const node = selectables.fields['spec.nodeName'] ?? '';
  return expected && node === previous?.fields?.['spec.nodeName'] ? [] : nodeMembers(key, node);
}

/** The bounds of ZRANGE BYLEX. */
export interface IndexRange {
  readonly min: string;
  readonly max: string;
  readonly isOfNode: boolean;
}

export const rangeOfNamespace = (namespace: string): IndexRange => rangeOf(namespacePrefix(namespace), false);

export function rangesOf({ namespace, namespaceRoutes = [], nodeRoutes = [] }: StorePart): IndexRange[] {
  const nodeMarks = nodeRoutes.length > 0 ? [...nodeRoutes.map(nodeMark), UNKNOWN_NODE_MARK] : [];
  return [
    ...(namespace === undefined ? [] : [rangeOfNamespace(namespace)]),
    ...namespaceRoutes.map((route) => rangeOf(namespaceMark(route), false)),
    ...nodeMarks.map((mark) => rangeOf(mark, true)),
  ];
}

function rangeOf(prefix: string, isOfNode: boolean): IndexRange {
  const following = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  return { min: `[${prefix}`, max: `(${following}`, isOfNode };
}

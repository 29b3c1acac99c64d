/** Flattens an object into its fields, without what differs between any two clusters or records their history. Pure. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';

/** Values by path, such as `.spec.ports[web].port`. */
export type Fields = ReadonlyMap<string, string>;

const HISTORY = new Set([
  'resourceVersion',
  'uid',
  'generation',
  'observedGeneration',
  'managedFields',
  'selfLink',
  'pod-template-hash',
  'terminatingReplicas',
  'collisionCount',
  'deployment.kubernetes.io/revision',
  'deprecated.daemonset.template.generation',
  'volume.kubernetes.io/selected-node',
]);
/** Omitted from pods and Services, and from any status. */
const ALLOCATED = new Set([
  'nodeName',
  'podIP',
  'podIPs',
  'hostIP',
  'hostIPs',
  'containerID',
  'clusterIP',
  'clusterIPs',
  'nodePort',
  'healthCheckNodePort',
]);
/** The order of other lists counts as history. */
const ORDERED_LISTS = /\.(args|command)$/;
/** By kind. A built-in volume keeps the size that it was created with. */
const OMITTED_PATHS: Readonly<Record<string, readonly string[]>> = {
  PersistentVolumeClaim: ['.status.capacity', '.status.conditions', '.status.allocatedResources'],
  Service: ['.status.loadBalancer'],
  Deployment: ['.status.conditions[Progressing]'],
};
/** The fields by which the items of a list are matched, if all have one and no two are equal. */
const MERGE_KEYS = ['name', 'type', 'mountPath', 'containerPort', 'port', 'key'];

const TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:?\d\d)?/g;
const UID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g;
/** Kubernetes generates names and hashes from these characters, which a few words share. */
const GENERATED = /-(?!https|pgsql|mssql|grpcs)[bcdfghj-np-tv-xz24-9]{5,10}(?![a-z\d])/g;

export const withoutGenerated = (text: string): string =>
  text.replace(TIME, '<time>').replace(UID, '<uid>').replace(GENERATED, '-*');

/** Without a merge key, the order counts as history. */
function namedItemsOf(list: readonly unknown[]): [string, unknown][] {
  const namesBy = (key: string): unknown[] => list.map((item) => (isJsonObject(item) ? item[key] : undefined));
  const isUsable = (names: readonly unknown[]): boolean =>
    names.every((name) => ['string', 'number'].includes(typeof name)) &&
    new Set(names.map(nameText)).size === list.length;
  const names = MERGE_KEYS.map(namesBy).find(isUsable);
  if (names) return list.map((item, i) => [nameText(names[i]), item]);
  const sorted = list
    .map((item) => [nameText(JSON.stringify(item)), item] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([, item], i) => [`${i}`, item]);
}

const nameText = (name: unknown): string => withoutGenerated(String(name));

function isOmitted(kind: string, path: string, name: string, value: unknown): boolean {
  if (isBelow(path, '.data')) return false;
  const mayBeAllocated = ['Pod', 'Service'].includes(kind) || isBelow(path, '.status');
  return HISTORY.has(name) || (mayBeAllocated && ALLOCATED.has(name) && value !== 'None');
}

interface Flattened {
  readonly kind: string;
  readonly fields: Map<string, string>;
  /** Formats each plain value. */
  readonly textOf: (value: unknown) => string;
}

function flatten(value: unknown, path: string, into: Flattened): void {
  const { kind, fields, textOf } = into;
  if (value === null || value === undefined || path === '.metadata.name' || OMITTED_PATHS[kind]?.includes(path)) return;
  if (isJsonObject(value)) {
    for (const [name, inner] of Object.entries(value))
      if (!isOmitted(kind, path, name, inner)) flatten(inner, `${path}.${nameText(name)}`, into);
  } else if (!Array.isArray(value)) fields.set(path, textOf(value));
  else if (value.some((item) => typeof item === 'object'))
    for (const [name, item] of namedItemsOf(value)) flatten(item, `${path}[${name}]`, into);
  else if (value.length > 0) {
    const items = value.map(textOf);
    fields.set(path, (ORDERED_LISTS.test(path) ? items : items.sort()).join(', '));
  }
}

function cachedFlattener(textOf: Flattened['textOf']): (object: KubeObject) => Fields {
  const cache = new WeakMap<KubeObject, Fields>();
  return (object) => {
    if (!cache.has(object)) {
      const fields = new Map<string, string>();
      flatten(object, '', { kind: object.kind, fields, textOf });
      cache.set(object, fields);
    }
    return cache.get(object)!;
  };
}

export const fieldsOf = cachedFlattener(nameText);

/** The same paths, but the values keep their times and generated parts. */
export const exactFieldsOf = cachedFlattener(String);

export function differsInContent(a: KubeObject, b: KubeObject): boolean {
  const [before, after] = [fieldsOf(a), fieldsOf(b)];
  return before.size !== after.size || [...before].some(([path, value]) => after.get(path) !== value);
}

/** Whether the field is `parent` or lies below it. */
export const isBelow = (path: string, parent: string): boolean =>
  path.startsWith(parent) && (path.length === parent.length || '.['.includes(path[parent.length]!));

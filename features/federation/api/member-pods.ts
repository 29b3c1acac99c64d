/**
 * Checks a member's response to a request for pods, and marks each pod with that member. Clients act on the kind,
 * namespace and name that they receive, so a member that lied about these could make them delete the hub's objects. Pure.
 */
import { NAME_LABEL } from '../../../schemas/federation/cluster-profile.js';
import { isShallow } from '../../../schemas/messages/message-checks.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';

export type Json = Readonly<Record<string, unknown>>;

export interface PodRow {
  readonly cells: readonly unknown[];
  readonly object?: Json;
}

/** A pod, a list or a table. */
export interface MemberPods extends Json {
  readonly items?: readonly Json[];
  readonly columnDefinitions?: readonly Json[];
  readonly rows?: readonly PodRow[];
}

export interface PodScope {
  readonly member: string;
  readonly namespace: string;
  /** Undefined for a list. */
  readonly name: string | undefined;
}

const PODS_MAX = 20_000;
const COLUMNS_MAX = 32;
/** Three times that of a pod's managed fields. */
const DEPTH_MAX = 64;
const POD_NAME = /^[a-z0-9][-a-z0-9.]{0,252}$/;
const API_VERSIONS: readonly unknown[] = ['v1', 'meta.k8s.io/v1', 'meta.k8s.io/v1beta1'];
const POD_KINDS: readonly unknown[] = ['Pod', 'PartialObjectMetadata'];
const LIST_KINDS: readonly unknown[] = ['PodList', 'PartialObjectMetadataList'];

function check(holds: unknown, what: string): asserts holds {
  if (!holds) throw new Error(`its response has ${what}`);
}

function objectsIn(list: unknown, max: number): readonly Json[] {
  const items = list ?? [];
  check(Array.isArray(items) && items.every(isJsonObject), 'a malformed list');
  check(items.length <= max, `more than ${max} items`);
  return items;
}

function checkedPod({ kind, apiVersion, metadata, spec, status }: Json, scope: PodScope): Json {
  check(POD_KINDS.includes(kind ?? 'Pod') && API_VERSIONS.includes(apiVersion ?? 'v1'), 'an object that is not a pod');
  check(isJsonObject(metadata) && metadata['namespace'] === scope.namespace, 'a pod of another namespace');
  const { name, annotations } = metadata;
  check(typeof name === 'string' && POD_NAME.test(name) && name === (scope.name ?? name), 'a pod of another name');
  const marked = { ...(isJsonObject(annotations) && annotations), [NAME_LABEL]: scope.member };
  return { kind, apiVersion, metadata: { ...metadata, annotations: marked }, spec, status };
}

function checkedRow({ cells, object }: Json, scope: PodScope): PodRow {
  check(Array.isArray(cells), 'a row without cells');
  return { cells, ...(isJsonObject(object) && { object: checkedPod(object, scope) }) };
}

/** Throws an Error that says what is wrong. */
export function checkMemberPods(body: unknown, scope: PodScope): MemberPods {
  check(isJsonObject(body) && isShallow(body, DEPTH_MAX), 'an invalid structure');
  const { kind, apiVersion, metadata } = body;
  if (kind !== 'Table' && scope.name !== undefined) return checkedPod(body, scope);
  check((kind === 'Table' || LIST_KINDS.includes(kind)) && API_VERSIONS.includes(apiVersion), 'no list of pods');
  const resourceVersion = isJsonObject(metadata) ? metadata['resourceVersion'] : undefined;
  const head = { kind, apiVersion, metadata: typeof resourceVersion === 'string' ? { resourceVersion } : {} };
  if (kind !== 'Table')
    return { ...head, items: objectsIn(body['items'], PODS_MAX).map((pod) => checkedPod(pod, scope)) };
  return {
    ...head,
    columnDefinitions: objectsIn(body['columnDefinitions'], COLUMNS_MAX),
    rows: objectsIn(body['rows'], PODS_MAX).map((row) => checkedRow(row, scope)),
  };
}

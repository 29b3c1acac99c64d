/** Finds what else a deletion removes or breaks. */
import { selectorText } from '../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { request, withQuery } from '../api/request.js';
import { resourcePath } from '../data/resource.js';
import { findKind, type Kind } from '../data/use-discovery.js';
import { metadataType } from '../data/watched-list.js';
import { referencesOf } from '../details/references.js';
import type { Target } from './target.js';

export interface Dependent {
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  /** `breaks`: it stays, but refers to the deleted object. */
  readonly effect: 'deleted' | 'breaks';
}

export interface Dependents {
  readonly found: Dependent[];
  /** Whether a list was too long or could not be read. */
  isIncomplete: boolean;
}

const LIST_LIMIT = 500;
/** Owners come before what they own, so that one pass finds indirect dependents. */
const COMMON =
  'cronjobs deployments statefulsets daemonsets jobs replicasets pods services configmaps secrets pvc'.split(' ');
const OWNED: Readonly<Record<string, readonly string[]>> = {
  'deployments.apps': ['replicasets', 'pods'],
  'replicasets.apps': ['pods'],
  'statefulsets.apps': ['pods', 'pvc'],
  'daemonsets.apps': ['pods'],
  replicationcontrollers: ['pods'],
  'cronjobs.batch': ['jobs', 'pods'],
  'jobs.batch': ['pods'],
  services: ['endpointslices'],
};
const USED_BY: Readonly<Record<string, string>> = {
  configmaps: 'pods',
  secrets: 'pods',
  persistentvolumeclaims: 'pods',
  serviceaccounts: 'pods',
  services: 'ingresses',
};

export async function findDependents(
  kinds: readonly Kind[],
  targets: readonly Target[],
  signal: AbortSignal,
): Promise<Dependents> {
  const result: Dependents = { found: [], isIncomplete: false };
  const responses = new Map<string, Promise<{ items: KubeObject[]; metadata: { continue?: string } }>>();

  /** Adds the objects of a type that `matches` accepts. Only users of an object are loaded whole. */
  async function collect(
    type: string,
    effect: Dependent['effect'],
    namespace: string | undefined,
    matches: (object: KubeObject) => boolean,
    selectors = {},
  ): Promise<void> {
    const kind = findKind(kinds, type);
    if (!kind) return;
    const path = withQuery(resourcePath(kind, namespace), { ...selectors, limit: LIST_LIMIT });
    const accept = effect === 'deleted' ? metadataType('PartialObjectMetadataList') : undefined;
    const key = `${effect} ${path}`;
    if (!responses.has(key)) responses.set(key, request(path, { accept, signal }));
    const list = await responses.get(key)!.catch(() => undefined);
    if (!list || list.metadata.continue) result.isIncomplete = true;
    for (const { metadata } of list?.items.filter(matches) ?? [])
      result.found.push({ kind: kind.kind, name: metadata.name, uid: metadata.uid, effect });
  }

  for (const { kind, object } of targets) {
    const { name, namespace, uid } = object.metadata;
    const all = (): boolean => true;
    const isOwned = ({ metadata }: KubeObject): boolean =>
      metadata.ownerReferences?.some(
        (owner) =>
          owner.uid === uid || result.found.some((found) => found.effect === 'deleted' && found.uid === owner.uid),
      ) === true;
    const uses = (user: KubeObject): boolean =>
      referencesOf(user).some(({ to }) => to.resource === kind.type && to.name === name);
    const labelSelector = kind.group === 'apps' ? selectorText(object['spec']?.selector) : undefined;
    const isCustom = kind.group.includes('.') && !kind.group.endsWith('.k8s.io');

    if (kind.type === 'namespaces') for (const type of COMMON) await collect(type, 'deleted', name, all);
    else if (kind.type === 'nodes')
      await collect('pods', 'deleted', undefined, all, { fieldSelector: `spec.nodeName=${name}` });
    else if (kind.kind === 'CustomResourceDefinition') await collect(name, 'deleted', undefined, all);
    else
      for (const type of OWNED[kind.type] ?? (isCustom ? COMMON : []))
        await collect(type, 'deleted', namespace, isOwned, { labelSelector });
    if (USED_BY[kind.type]) await collect(USED_BY[kind.type]!, 'breaks', namespace, uses);
  }
  return result;
}

/**
 * Manages the PersistentVolumeClaims of a StatefulSet's pods. Claims outlive their pod unless the retention policy
 * specifies otherwise. Pure.
 */
import type { Draft } from '../../../../runtime/writes/resource-client.js';
import { HUB_ONLY_ANNOTATION } from '../../../../schemas/federation/federated-namespace.js';
import {
  controllerRef,
  type KubeObject,
  keyOf,
  type ObjectKey,
  type OwnerReference,
  splitKey,
  type StatefulSet,
  type OwnershipInfo,
} from '../../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import type { ObjectWrite } from '../object-write.js';
import type { PodItem } from '../../pod-view.js';

const type = 'persistentvolumeclaims';

/** The existing claims, by key. */
export interface KnownClaims {
  get(key: ObjectKey): OwnershipInfo | undefined;
}

const claimName = (set: KubeObject, template: string, ordinal: number) => `${template}-${set.metadata.name}-${ordinal}`;

/** Returns an ordinal's claim names, by volume name. */
export function claimNamesOf(set: StatefulSet, ordinal: number): Readonly<Record<string, string>> {
  const names = (set.spec.volumeClaimTemplates ?? []).map(({ metadata }) => metadata?.name ?? '');
  return Object.fromEntries(names.map((name) => [name, claimName(set, name, ordinal)]));
}

/** Returns an ordinal's existing claims. */
function claimsOf(set: StatefulSet, ordinal: number, known: KnownClaims): OwnershipInfo[] {
  const names = Object.values(claimNamesOf(set, ordinal));
  return names.flatMap((name) => known.get(keyOf(set.metadata.namespace, name)) ?? []);
}

/** In a namespace for sites, a claim with neither an owner nor one of these would be an original, which never binds. */
function inheritedFrom({ metadata }: StatefulSet): Pick<KubeObject['metadata'], 'labels' | 'annotations'> {
  const site = metadata.labels?.[SITE_LABEL];
  if (site !== undefined) return { labels: { [SITE_LABEL]: site } };
  return metadata.annotations?.[HUB_ONLY_ANNOTATION] === 'true'
    ? { annotations: { [HUB_ONLY_ANNOTATION]: 'true' } }
    : {};
}

/** Claims are created with their owner reference, because the controller could crash before a second write. */
export function missingClaims(
  set: StatefulSet,
  ordinal: number,
  known: KnownClaims,
): { type: string; create: Draft }[] {
  const { namespace } = set.metadata;
  const owned = policyOf(set).whenDeleted === 'Delete' ? { ownerReferences: [controllerRef(set)] } : {};
  return (set.spec.volumeClaimTemplates ?? []).flatMap(({ metadata, spec }) => {
    const name = claimName(set, metadata?.name ?? '', ordinal);
    if (known.get(keyOf(namespace, name))) return [];
    const inherited = inheritedFrom(set);
    const labels = { ...inherited.labels, ...metadata?.labels, ...set.spec.selector.matchLabels };
    const annotations = (metadata?.annotations ?? inherited.annotations) && {
      annotations: { ...metadata?.annotations, ...inherited.annotations },
    };
    const create = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name, namespace, labels, ...annotations, ...owned },
      spec,
    };
    return [{ type, create }];
  });
}

/** Returns the name of a claim that a new pod must not use: it is terminating, or its owner was the previous pod. */
export function findStaleClaim(set: StatefulSet, ordinal: number, known: KnownClaims): string | undefined {
  const isOfPod = ({ kind, name }: OwnerReference) => kind === 'Pod' && name === `${set.metadata.name}-${ordinal}`;
  const terminating = claimsOf(set, ordinal, known).find(
    ({ deletionTimestamp, ownerReferences }) => deletionTimestamp !== undefined || ownerReferences?.some(isOfPod),
  );
  return terminating && splitKey(terminating.key).name;
}

type Policy = NonNullable<StatefulSet['spec']['persistentVolumeClaimRetentionPolicy']>;

const policyOf = ({ spec }: StatefulSet): Partial<Policy> => spec.persistentVolumeClaimRetentionPolicy ?? {};

/**
 * Returns the writes that make the owner references of a pod's claims match the retention policy. A claim is garbage
 * collected with its owner.
 */
export function retentionWrites(
  set: StatefulSet,
  pod: PodItem,
  ordinal: number,
  isWanted: boolean,
  known: KnownClaims,
): ObjectWrite[] {
  const { whenDeleted, whenScaled } = policyOf(set);
  const podRef = controllerRef({ apiVersion: 'v1', kind: 'Pod', metadata: pod });
  const ofSet = whenDeleted === 'Delete' ? controllerRef(set) : undefined;
  const wanted = !isWanted && whenScaled === 'Delete' ? podRef : ofSet;
  return claimsOf(set, ordinal, known).flatMap((claim) => {
    const references = referencePatch(claim, wanted, [podRef, controllerRef(set)]);
    return references ? [{ type, patch: claim, by: { metadata: { ...references, ...inheritedFrom(set) } } }] : [];
  });
}

/** Returns the name of a claim that has another controller, so that the retention policy cannot apply to it. */
export function foreignClaim(set: StatefulSet, pod: string, ordinal: number, known: KnownClaims): string | undefined {
  const { whenDeleted, whenScaled } = policyOf(set);
  if (whenDeleted !== 'Delete' && whenScaled !== 'Delete') return undefined;
  const isOurs = ({ uid, kind, name }: OwnerReference) => uid === set.metadata.uid || (kind === 'Pod' && name === pod);
  const foreign = claimsOf(set, ordinal, known).find(({ ownerReferences }) =>
    ownerReferences?.some((reference) => reference.controller && !isOurs(reference)),
  );
  return foreign && splitKey(foreign.key).name;
}

/**
 * Returns the ownerReferences patch, or undefined if none is needed. A claim with another controller is left alone,
 * even if that is a deleted object with the same name as ours.
 */
function referencePatch(
  { ownerReferences = [] }: OwnershipInfo,
  wanted: OwnerReference | undefined,
  ours: readonly OwnerReference[],
): object | undefined {
  const isOurs = ({ uid }: OwnerReference) => ours.some((reference) => reference.uid === uid);
  if (ownerReferences.some((reference) => reference.controller && !isOurs(reference))) return undefined;
  const surplus = ownerReferences.filter((reference) => isOurs(reference) && reference.uid !== wanted?.uid);
  const isPresent = !wanted || ownerReferences.some(({ uid, controller }) => uid === wanted.uid && controller);
  if (surplus.length === 0 && isPresent) return undefined;
  const removals = surplus.map(({ uid }) => ({ $patch: 'delete', uid }));
  if (isPresent) return { ownerReferences: removals };
  // Kubernetes appends its reference, whereas a strategic merge would put it first.
  const order = [...ownerReferences.filter((reference) => !isOurs(reference)), wanted].map(({ uid }) => ({ uid }));
  return { ownerReferences: [wanted, ...removals], '$setElementOrder/ownerReferences': order };
}

/**
 * Checks that a node can access the volumes of a pod's bound claims, and can provide one for each WaitForFirstConsumer
 * claim. https://kubernetes.io/docs/concepts/storage/storage-classes/#volume-binding-mode
 * Where the page is not specific, this follows kube-scheduler. CSIStorageCapacity is not modelled.
 */
import { claimsOf, classNameOf, classOf, isBound, volumeOf } from './claims.js';
import {
  type Claim,
  type Cluster,
  labelOf,
  labelsOf,
  namespaceOf,
  type Node,
  type Pod,
  type TopologyTerm,
  type Volume,
} from './objects.js';
import { thousandthsOf } from './resources.js';
import { matchesNodeTerm, selects } from './selectors.js';

export const OUT_OF_REACH = "node(s) didn't match PersistentVolume's node affinity";
export const NOTHING_TO_BIND = "node(s) didn't find available persistent volumes to bind";
export const NO_SUCH_VOLUME = 'node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)';

/** A volume's node affinity matches only labels, not the node's name. */
function isReachable(volume: Volume, node: Node): boolean {
  const terms = volume.spec.nodeAffinity?.required?.nodeSelectorTerms;
  return terms === undefined || terms.some((term) => matchesNodeTerm(term, '', labelsOf(node)));
}

/** Returns the reason of the first bound claim whose volume is missing or inaccessible. */
function whyNotReached(claims: readonly Claim[], node: Node, cluster: Cluster): string | undefined {
  for (const claim of claims) {
    const volume = volumeOf(claim, cluster);
    if (!volume) return NO_SUCH_VOLUME;
    if (!isReachable(volume, node)) return OUT_OF_REACH;
  }
  return undefined;
}

const sizeOf = ({ spec }: Volume): bigint => thousandthsOf(spec.capacity.storage);
const requestOf = ({ spec }: Claim): bigint => thousandthsOf(spec.resources.requests.storage);

/** The conditions that apply even if the volume's claimRef names the claim. */
const isOfItsKind = (volume: Volume, claim: Claim): boolean =>
  volume.metadata.deletionTimestamp === undefined &&
  sizeOf(volume) >= requestOf(claim) &&
  classNameOf(volume) === classNameOf(claim) &&
  (volume.spec.volumeMode ?? 'Filesystem') === (claim.spec.volumeMode ?? 'Filesystem') &&
  (volume.spec.volumeAttributesClassName ?? '') === (claim.spec.volumeAttributesClassName ?? '');

/** A claimRef without a uid was written by a user, and matches any claim with that name. */
function isReservedFor({ spec: { claimRef } }: Volume, claim: Claim): boolean {
  if (claimRef?.name !== claim.metadata.name || claimRef.namespace !== namespaceOf(claim)) return false;
  return !claimRef.uid || claimRef.uid === claim.metadata.uid;
}

const isFreeFor = (volume: Volume, claim: Claim): boolean =>
  volume.spec.claimRef === undefined &&
  volume.status?.phase === 'Available' &&
  claim.spec.accessModes.every((mode) => volume.spec.accessModes.includes(mode)) &&
  (claim.spec.selector === undefined || selects(claim.spec.selector, labelsOf(volume)));

/**
 * A volume reserved for the claim is the only candidate. Otherwise picks the smallest suitable volume, the first on a
 * tie.
 */
function volumeFor(claim: Claim, node: Node, volumes: readonly Volume[]): Volume | undefined {
  const candidates = volumes.filter((volume) => isOfItsKind(volume, claim));
  const reserved = candidates.find((volume) => isReservedFor(volume, claim));
  if (reserved) return isReachable(reserved, node) ? reserved : undefined;
  const free = candidates.filter((volume) => isFreeFor(volume, claim) && isReachable(volume, node));
  return free.toSorted((a, b) => Number(sizeOf(a) - sizeOf(b)))[0];
}

/** Each key must have one of its values. An empty term allows no node. */
function allows({ matchLabelExpressions = [] }: TopologyTerm, node: Node): boolean {
  const isMet = ({ key, values }: { key: string; values: readonly string[] }) =>
    values.some((value) => value === labelOf(labelsOf(node), key));
  return matchLabelExpressions.length > 0 && matchLabelExpressions.every(isMet);
}

function canProvision(claim: Claim, node: Node, cluster: Cluster): boolean {
  const { provisioner, allowedTopologies = [] } = classOf(claim, cluster) ?? {};
  if (!provisioner || provisioner === 'kubernetes.io/no-provisioner') return false;
  return allowedTopologies.length === 0 || allowedTopologies.some((term) => allows(term, node));
}

/** Claims are matched from smallest to largest, and each volume is used once. */
function canServe(claims: readonly Claim[], node: Node, cluster: Cluster): boolean {
  const taken = new Set<Volume>();
  for (const claim of claims.toSorted((a, b) => Number(requestOf(a) - requestOf(b)))) {
    // If a node was already selected, a volume is being provisioned there.
    const chosen = claim.metadata.annotations?.['volume.kubernetes.io/selected-node'];
    if (chosen !== undefined && chosen !== node.metadata.name) return false;
    const left = (cluster.volumes ?? []).filter((volume) => !taken.has(volume));
    const volume = chosen === undefined ? volumeFor(claim, node, left) : undefined;
    if (volume) taken.add(volume);
    else if (!canProvision(claim, node, cluster)) return false;
  }
  return true;
}

/** Returns all volume binding reasons against the node, in kube-scheduler's order. */
export function whyUnbound(pod: Pod, node: Node, cluster: Cluster): string[] {
  const claims = claimsOf(pod, cluster);
  const waiting = claims.filter((claim) => !isBound(claim));
  const wrong = [
    whyNotReached(claims.filter(isBound), node, cluster),
    canServe(waiting, node, cluster) ? undefined : NOTHING_TO_BIND,
  ];
  return [OUT_OF_REACH, NOTHING_TO_BIND, NO_SUCH_VOLUME].filter((reason) => wrong.includes(reason));
}

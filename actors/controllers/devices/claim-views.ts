/** The views that the controllers of dynamic resource allocation share. */
import { podClaimsOf, RESOURCE_CLAIMS, usesClaims } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { controllerOf, keyOf, type ObjectKey, type Pod } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import type { ViewSpec } from '../../../runtime/views/view.js';

export interface PodReference {
  readonly key: ObjectKey;
  readonly uid: string;
}

/** The pod will never use a device again. */
export const isDone = ({ metadata, spec, status }: Pod): boolean =>
  isTerminalPhase(status?.phase) || (metadata.deletionTimestamp !== undefined && !spec.nodeName);

/** Returns the pods for which the claim is reserved. Other consumers are their own controllers' business. */
export const consumersOf = ({ metadata, status }: ResourceClaim): PodReference[] =>
  (status?.reservedFor ?? [])
    .filter(({ apiGroup, resource }) => !apiGroup && resource === 'pods')
    .map(({ name, uid }) => ({ key: keyOf(metadata.namespace, name), uid }));

export function ownerOf(claim: ResourceClaim): PodReference | undefined {
  const owner = controllerOf(claim);
  const isPod = owner?.apiVersion === 'v1' && owner.kind === 'Pod';
  return isPod ? { key: keyOf(claim.metadata.namespace, owner.name), uid: owner.uid } : undefined;
}

/** Indexed by the keys of the `pod`s that own or reserve a claim, and by the `pool`s of its devices. */
export const claimsView: ViewSpec<ResourceClaim> = {
  type: RESOURCE_CLAIMS,
  project: (claim) => claim,
  indexes: {
    pod: (claim) => [...consumersOf(claim), ownerOf(claim)].flatMap((pod) => pod?.key ?? []),
    pool: ({ status }) => (status?.allocation?.devices?.results ?? []).map(({ driver, pool }) => `${driver}/${pool}`),
  },
};

/** Only pods with claims. Indexed by the keys of each `claim` and `template`. */
export const claimPodsView: ViewSpec<Pod> = {
  type: 'pods',
  readsSummaries: true,
  project: (pod) => (usesClaims(pod as Pod) ? (pod as Pod) : undefined),
  indexes: {
    claim: (pod) => podClaimsOf(pod).flatMap(({ name }) => (name ? keyOf(pod.metadata.namespace, name) : [])),
    template: (pod) =>
      podClaimsOf(pod).flatMap(({ template }) => (template ? keyOf(pod.metadata.namespace, template) : [])),
  },
};

/** Determines which of a pod's claims are allocated already, and which must be allocated on its node. */
import type { IAllocationResult } from '../../../schemas/api/resource-v1.js';
import {
  EXTENDED_RESOURCES,
  generatedClaimOf,
  type PodClaim,
  podClaimsOf,
} from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { CONSUMERS_MAX } from '../../../schemas/kinds/devices/resource-claim-status.js';
import type { AllocatedDevice } from '../../../schemas/messages/prepared-claims.js';
import { controllerOf, keyOf, keyOfObject, type Pod } from '../../../schemas/meta/object.js';
import { resolveRequests, type WantedClaim } from './device-requests.js';
import type { DeviceViews } from './device-views.js';
import { classOfResource, type ExtendedClaim, extendedClaimOf } from './extended-resources.js';

export const NOT_AVAILABLE = 'resourceclaim not available on the node';

export interface AllocatedNeed {
  readonly claim: ResourceClaim;
  readonly allocation: IAllocationResult;
}

export interface PodNeeds {
  readonly allocated: readonly AllocatedNeed[];
  readonly wanted: readonly (WantedClaim & { readonly claim: ResourceClaim })[];
  readonly extended: ExtendedClaim | undefined;
}

interface NeedSources {
  readonly views: Pick<DeviceViews, 'claims' | 'classes'>;
  /** The allocation that another pod's plan has for the claim. */
  readonly planned: (claimUid: string) => IAllocationResult | undefined;
  /** The devices that a node has prepared for the claim, if the store does not have them. */
  readonly prepared: (claimUid: string) => readonly AllocatedDevice[] | undefined;
}

interface FoundClaim {
  readonly entry: string;
  readonly claim: ResourceClaim;
}

export const isReservedFor = ({ status }: ResourceClaim, { metadata: { uid } }: Pod): boolean =>
  status?.reservedFor?.some((consumer) => consumer.uid === uid) ?? false;

/** Returns the claim, or why the pod cannot use it. */
export function findClaim(claims: DeviceViews['claims'], pod: Pod, podClaim: PodClaim): ResourceClaim | string {
  const { entry, name, template, isGenerated } = podClaim;
  const claim = name === undefined ? undefined : claims.get(keyOf(pod.metadata.namespace, name));
  if (!claim && template)
    return `waiting for the resourceclaim "${entry}" to be created from the template "${template}"`;
  if (!claim) return `resourceclaim "${name}" not found`;
  if (isGenerated && controllerOf(claim)?.uid !== pod.metadata.uid)
    return `ResourceClaim ${keyOfObject(claim)} was not created for pod ${keyOfObject(pod)} (pod is not owner)`;
  if (isReservedFor(claim, pod) && pod.spec.nodeName) return claim;
  if (claim.metadata.deletionTimestamp) return `resourceclaim "${name}" is being deleted`;
  const isFull = !isReservedFor(claim, pod) && (claim.status?.reservedFor?.length ?? 0) >= CONSUMERS_MAX;
  return isFull ? `resourceclaim in use: "${name}" is reserved for ${CONSUMERS_MAX} consumers` : claim;
}

/** Returns the claim that was generated for the pod's extended resources, whether or not its status names it. */
export function findExtendedClaim(claims: DeviceViews['claims'], pod: Pod): ResourceClaim | undefined {
  const claim = claims.get(keyOf(pod.metadata.namespace, generatedClaimOf(pod, EXTENDED_RESOURCES).name));
  return claim && controllerOf(claim)?.uid === pod.metadata.uid ? claim : undefined;
}

/** Returns the claims of `spec.resourceClaims`, each once, or why the pod cannot be scheduled at all. */
export function findClaims(claims: DeviceViews['claims'], pod: Pod): readonly FoundClaim[] | string {
  const found = new Map<string, FoundClaim>();
  for (const podClaim of podClaimsOf(pod)) {
    if (podClaim.entry === EXTENDED_RESOURCES) continue;
    const claim = findClaim(claims, pod, podClaim);
    if (typeof claim === 'string') return claim;
    found.set(claim.metadata.uid, { entry: podClaim.entry, claim });
  }
  return [...found.values()];
}

const requestNames = (claim: ResourceClaim | undefined): string =>
  (claim?.spec?.devices?.requests ?? []).map(({ name }) => name).join();

/** `resources` are the extended resources that a claim must provide. Returns a reason if the needs cannot be met. */
export function needsOf(
  pod: Pod,
  found: readonly FoundClaim[],
  resources: readonly string[],
  { views: { claims, classes }, planned, prepared }: NeedSources,
): PodNeeds | string {
  const missing = resources.find((resource) => !classOfResource(classes, resource));
  if (missing) return `no device class provides the resource ${missing}`;
  const classNames = new Map(resources.map((resource) => [resource, classOfResource(classes, resource)!.name]));
  const extended = resources.length > 0 ? extendedClaimOf(pod, classNames) : undefined;
  const existing = findExtendedClaim(claims, pod);
  // An earlier attempt generated it for a node with other resources.
  if (existing && requestNames(existing) !== requestNames(extended?.claim)) return NOT_AVAILABLE;
  const all = extended ? [...found, { entry: EXTENDED_RESOURCES, claim: existing ?? extended.claim }] : found;
  const [allocated, wanted]: [AllocatedNeed[], PodNeeds['wanted'][number][]] = [[], []];
  for (const { entry, claim } of all) {
    const { uid } = claim.metadata;
    const allocation = claim.status?.allocation ?? planned(uid);
    if (allocation) {
      allocated.push({ claim, allocation });
      continue;
    }
    const spec = claim.spec?.devices ?? {};
    const requests = resolveRequests(spec, (name) => classes.get(name));
    if (typeof requests === 'string') return requests;
    const label = entry === EXTENDED_RESOURCES ? resources.join(' and ') : `claim ${entry}`;
    wanted.push({ claim, uid, label, spec, requests, only: prepared(uid) });
  }
  return { allocated, wanted, extended };
}

/** Returns those of the pod's claims that exist, except another pod's generated ones. */
export function claimsIn({ claims }: Pick<DeviceViews, 'claims'>, pod: Pod): ResourceClaim[] {
  const named = podClaimsOf(pod).map(({ name, isGenerated }) => {
    const claim = name === undefined ? undefined : claims.get(keyOf(pod.metadata.namespace, name));
    return claim && (!isGenerated || controllerOf(claim)?.uid === pod.metadata.uid) ? claim : undefined;
  });
  return [...new Set([...named, findExtendedClaim(claims, pod)])].filter((claim) => claim !== undefined);
}

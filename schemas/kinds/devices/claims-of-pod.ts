/** The ResourceClaims of a pod: those that it names, and those that are generated for it. Pure. */
import { createHash } from 'node:crypto';
import type { Pod } from '../../meta/object.js';

export const RESOURCE_CLAIMS = 'resourceclaims.resource.k8s.io';
export const CLAIM_TEMPLATES = 'resourceclaimtemplates.resource.k8s.io';
export const RESOURCE_SLICES = 'resourceslices.resource.k8s.io';
export const DEVICE_CLASSES = 'deviceclasses.resource.k8s.io';
export const TAINT_RULES = 'devicetaintrules.resource.k8s.io';

/** Keeps a claim until it is deallocated. Only allocations of claims that have it are the control plane's to remove. */
export const CLAIM_FINALIZER = 'resource.kubernetes.io/delete-protection';
/** Every DeviceClass provides the extended resource with this prefix and its name. */
export const CLASS_RESOURCE_PREFIX = 'deviceclass.resource.kubernetes.io/';
/** Stands for the claim of a pod's extended resources. It is not a valid name in `spec.resourceClaims`. */
export const EXTENDED_RESOURCES = 'extended resources';

const NAME_LENGTH_MAX = 63;
const SUFFIX_LENGTH = 5;

export interface PodClaim {
  /** The name in `spec.resourceClaims`, or `EXTENDED_RESOURCES`. */
  readonly entry: string;
  /** The ResourceClaim's name. Undefined until it has been generated. */
  readonly name: string | undefined;
  readonly template?: string;
  /** The claim must be owned by the pod. */
  readonly isGenerated: boolean;
}

export const usesClaims = ({ spec, status }: Pod): boolean =>
  (spec.resourceClaims?.length ?? 0) > 0 || status?.extendedResourceClaimStatus !== undefined;

/** Omits an entry whose status has no name, which means that it needs no claim. */
export function podClaimsOf({ spec, status }: Pod): PodClaim[] {
  const claims = (spec.resourceClaims ?? []).flatMap((claim): PodClaim[] => {
    const { name: entry, resourceClaimName, resourceClaimTemplateName: template } = claim;
    if (template === undefined) return [{ entry, name: resourceClaimName, isGenerated: false }];
    const generated = status?.resourceClaimStatuses?.find(({ name }) => name === entry);
    if (generated && !generated.resourceClaimName) return [];
    return [{ entry, name: generated?.resourceClaimName, template, isGenerated: true }];
  });
  const name = status?.extendedResourceClaimStatus?.resourceClaimName;
  return name ? [...claims, { entry: EXTENDED_RESOURCES, name, isGenerated: true }] : claims;
}

export const resourcesOfClass = (name: string, extendedResourceName: string | undefined): string[] => [
  CLASS_RESOURCE_PREFIX + name,
  ...(extendedResourceName ? [extendedResourceName] : []),
];

/** Whether a claim provides this extended resource to the pod, instead of its node. */
export const isClaimedResource = ({ status }: Pod, resource: string): boolean =>
  status?.extendedResourceClaimStatus?.requestMappings.some(({ resourceName }) => resourceName === resource) ?? false;

/** Returns a UUID (version 8) that depends only on `parts`. */
export function derivedUid(...parts: readonly string[]): string {
  const hex = createHash('sha256').update(JSON.stringify(parts)).digest('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(12, 15)}-8${hex.slice(15, 18)}-${hex.slice(18, 30)}`;
}

/**
 * Returns the identity of the claim that is generated for an entry. It derives from the pod's UID, so a repeated create
 * makes no second claim, and a claim that the store has lost is again the one that the node has prepared.
 */
export function generatedClaimOf({ metadata }: Pod, entry: string): { readonly name: string; readonly uid: string } {
  const uid = derivedUid(metadata.uid, entry);
  const label = entry.replace(' ', '-');
  const room = NAME_LENGTH_MAX - SUFFIX_LENGTH - 2;
  const podPart = metadata.name.slice(0, Math.max(room - label.length, room / 2)).replace(/(?<![.-])[.-]+$/, '');
  const suffix = Number.parseInt(uid.slice(-12), 16).toString(36).slice(-SUFFIX_LENGTH);
  return { name: `${podPart}-${label.slice(0, room - podPart.length)}-${suffix}`, uid };
}

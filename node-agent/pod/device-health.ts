/** Adds the health of each container's devices to a pod's status, as `allocatedResourcesStatus`. */
import type { IResourceStatus } from '../../schemas/api/core-v1.js';
import type { Container, Pod, PodStatus } from '../../schemas/meta/object.js';
import type { PodServices } from './pod-services.js';

type Sources = Pick<PodServices, 'claims' | 'devices'>;

function healthOf({ claims, devices }: Sources, uid: string, { name, resources }: Container): IResourceStatus[] {
  const claimed = (resources?.claims ?? []).map(({ name: entry, request }) => ({
    name: `claim:${entry}${request ? `/${request}` : ''}`,
    resources: claims.healthOf(uid, { container: name, entry, request }),
  }));
  const granted = devices?.()?.healthOf(uid, name) ?? [];
  return [...claimed.filter((claim) => claim.resources.length > 0), ...granted];
}

/** A container whose devices have been released keeps their last health from `before`, which may explain its failure. */
export function withDeviceHealth(sources: Sources, pod: Pod, status: PodStatus, before: PodStatus = {}): PodStatus {
  if (!sources.claims.isInUse && !sources.devices?.() && !before.containerStatuses?.some(hasHealth)) return status;
  const containerStatuses = status.containerStatuses?.map((one) => {
    const isSame = ({ name }: { readonly name: string }) => name === one.name;
    const current = healthOf(sources, pod.metadata.uid, pod.spec.containers.find(isSame)!);
    const health = current.length > 0 ? current : before.containerStatuses?.find(isSame)?.allocatedResourcesStatus;
    return health ? { ...one, allocatedResourcesStatus: health } : one;
  });
  return { ...status, containerStatuses };
}

const hasHealth = (status: object): boolean => 'allocatedResourcesStatus' in status;

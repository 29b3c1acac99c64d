/**
 * Extended resources that a DeviceClass provides. On a node that does not have such a resource itself, the pod gets it
 * through a generated claim. Pure.
 */
import type { IContainerExtendedResourceRequest } from '../../../schemas/api/core-v1.js';
import type { IDeviceRequest } from '../../../schemas/api/resource-v1.js';
import { EXTENDED_RESOURCES, generatedClaimOf } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { controllerRef, type Pod } from '../../../schemas/meta/object.js';
import { valueOf } from '../../../schemas/meta/quantity.js';
import type { DeviceClass, DeviceViews } from './device-views.js';

const ANNOTATION = 'resource.kubernetes.io/extended-resource-claim';

export interface ExtendedClaim {
  readonly claim: ResourceClaim;
  readonly mappings: readonly IContainerExtendedResourceRequest[];
}

/** If several classes provide the resource, the newest one counts, and among those the first by name. */
export function classOfResource(classes: DeviceViews['classes'], resource: string): DeviceClass | undefined {
  const isPreferred = (a: DeviceClass, b: DeviceClass) =>
    a.created === b.created ? a.name < b.name : a.created > b.created;
  return [...classes.by('resource', resource)].sort((a, b) => (isPreferred(a, b) ? -1 : 1))[0];
}

interface Share {
  readonly name: string;
  readonly count: number;
}

/**
 * Each container that keeps running gets its own request. An init container uses the devices of the containers that
 * start after it, and all init containers share one request for any more that they need.
 */
function sharesOf({ spec }: Pod, resource: string): { readonly container: string; readonly shares: Share[] }[] {
  const { initContainers = [], containers } = spec;
  const all = [...initContainers, ...containers].flatMap(({ name, resources, restartPolicy }, i) => {
    const count = valueOf(resources?.requests?.[resource] ?? 0);
    const position = Object.keys(resources?.requests ?? {})
      .sort()
      .indexOf(resource);
    const isInit = i < initContainers.length && restartPolicy !== 'Always';
    return count > 0 ? [{ container: name, isInit, name: `container-${i}-request-${position}`, count }] : [];
  });
  const uses = all.map((user, i) => {
    const shares: Share[] = user.isInit ? [] : [user];
    let lacking = user.isInit ? user.count : 0;
    for (const later of all.slice(i + 1)) {
      if (later.isInit || lacking <= 0) continue;
      shares.push(later);
      lacking -= later.count;
    }
    return { container: user.container, shares, extra: { name: user.name, count: lacking } };
  });
  const [largest] = uses.map(({ extra }) => extra).sort((a, b) => b.count - a.count);
  return uses.map(({ container, shares, extra }) => ({
    container,
    shares: extra.count > 0 ? [...shares, largest!] : shares,
  }));
}

/** `classes` has the name of the class for each resource that the claim must provide. */
export function extendedClaimOf(pod: Pod, classes: ReadonlyMap<string, string>): ExtendedClaim {
  const requests = new Map<string, IDeviceRequest>();
  const mappings: IContainerExtendedResourceRequest[] = [];
  for (const [resourceName, deviceClassName] of classes) {
    for (const { container: containerName, shares } of sharesOf(pod, resourceName)) {
      for (const { name, count } of shares) {
        requests.set(name, { name, exactly: { deviceClassName, allocationMode: 'ExactCount', count } });
        mappings.push({ containerName, resourceName, requestName: name });
      }
    }
  }
  const metadata: Partial<ResourceClaim['metadata']> = {
    ...generatedClaimOf(pod, EXTENDED_RESOURCES),
    namespace: pod.metadata.namespace,
    annotations: { [ANNOTATION]: 'true' },
    ownerReferences: [controllerRef(pod)],
  };
  const spec = { devices: { requests: [...requests.keys()].sort().map((name) => requests.get(name)!) } };
  const claim = { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaim', metadata, spec };
  return { claim: claim as ResourceClaim, mappings };
}

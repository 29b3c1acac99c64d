/** Resolves the requests of a claim into the alternatives that the allocator tries. Pure. */
import type { IDeviceClaim, IExactDeviceRequest } from '../../../schemas/api/resource-v1.js';
import type { AllocatedDevice } from '../../../schemas/messages/prepared-claims.js';
import type { DeviceClass } from './device-views.js';

/** An exact request, or one subrequest of `firstAvailable`. */
export interface Alternative extends IExactDeviceRequest {
  /** `request` or `request/subrequest`. */
  readonly name: string;
  readonly parent: string;
  readonly class: DeviceClass;
  /** The position in `firstAvailable`. */
  readonly rank: number | undefined;
}

/** A claim to allocate. */
export interface WantedClaim {
  readonly uid: string;
  /** How messages name the claim: by its entry in the pod, which is the same for all replicas. */
  readonly label: string;
  readonly spec: IDeviceClaim;
  /** The alternatives of each request, in order of preference. */
  readonly requests: readonly (readonly Alternative[])[];
  /** If set, only these devices may be chosen, because a node has already prepared them. */
  readonly only?: readonly AllocatedDevice[] | undefined;
}

/** Returns Kubernetes' message if a class does not exist. */
export function resolveRequests(
  { requests = [] }: IDeviceClaim,
  classOf: (name: string) => DeviceClass | undefined,
): WantedClaim['requests'] | string {
  const resolved: Alternative[][] = [];
  for (const { name: parent, exactly, firstAvailable = [] } of requests) {
    const given = exactly
      ? [{ ...exactly, name: parent, rank: undefined }]
      : firstAvailable.map((each, rank) => ({ ...each, name: `${parent}/${each.name}`, rank }));
    const missing = given.find(({ deviceClassName }) => !classOf(deviceClassName));
    if (missing) return `request ${missing.name}: device class ${missing.deviceClassName} does not exist`;
    resolved.push(given.map((each) => ({ ...each, parent, class: classOf(each.deviceClassName)! })));
  }
  return resolved;
}

/** Whether a constraint or configuration with this list of requests applies. An empty list stands for all. */
export const appliesTo = (requests: readonly string[] | undefined, { name, parent }: Alternative): boolean =>
  !requests?.length || requests.includes(name) || requests.includes(parent);

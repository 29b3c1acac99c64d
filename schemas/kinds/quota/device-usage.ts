/** The quota usage of ResourceClaims: the maximum number of devices of each class that a claim can be allocated. */
import type { IDeviceSubRequest, IExactDeviceRequest } from '../../api/resource-v1.js';
import { CLAIM_ITEMS_MAX } from '../devices/device-claim.js';
import type { ResourceClaim } from '../devices/resource-claim.js';
import type { KubeObject } from '../../meta/object.js';
import type { Usage } from './usage.js';

export const DEVICE_CLAIMS = 'resourceclaims.resource.k8s.io';
export const DEVICES = '.deviceclass.resource.k8s.io/devices';

type DeviceRequest = Pick<IExactDeviceRequest | IDeviceSubRequest, 'deviceClassName' | 'allocationMode' | 'count'>;

const countOf = ({ allocationMode, count = 1 }: DeviceRequest): number =>
  allocationMode === 'All' ? CLAIM_ITEMS_MAX : count;

/**
 * Returns device counts by resource name. Only one of a request's alternatives is allocated, so the largest count per
 * class applies.
 */
function devicesOf({ spec }: ResourceClaim): Map<string, number> {
  const total = new Map<string, number>();
  for (const { exactly, firstAvailable = [] } of spec?.devices?.requests ?? []) {
    const max = new Map<string, number>();
    for (const request of exactly ? [exactly] : firstAvailable) {
      const name = request.deviceClassName + DEVICES;
      max.set(name, Math.max(max.get(name) ?? 0, countOf(request)));
    }
    for (const [name, count] of max) total.set(name, (total.get(name) ?? 0) + count);
  }
  return total;
}

export function usageOfDeviceClaim(object: KubeObject): Usage {
  const claim = object as ResourceClaim;
  const devices = [...devicesOf(claim)].map(([name, count]) => [name, String(count)]);
  return {
    namespace: claim.metadata.namespace ?? '',
    uid: claim.metadata.uid,
    stored: { [`count/${DEVICE_CLAIMS}`]: '1', ...Object.fromEntries(devices) },
    live: {},
    endMs: Number.POSITIVE_INFINITY,
    scopes: [],
  };
}

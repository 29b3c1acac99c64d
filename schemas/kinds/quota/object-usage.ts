/** Computes an object's quota usage, by its type. */
import type { KubeObject, OwnershipInfo } from '../../meta/object.js';
import { DEVICE_CLAIMS, usageOfDeviceClaim } from './device-usage.js';
import { usageOfPod } from './pod-usage.js';
import { usageOfClaim, usageOfService } from './service-usage.js';
import type { Usage } from './usage.js';

const measures: Readonly<Record<string, (object: KubeObject) => Usage>> = {
  pods: usageOfPod,
  services: usageOfService,
  persistentvolumeclaims: usageOfClaim,
  [DEVICE_CLAIMS]: usageOfDeviceClaim,
};

/** Types whose objects consume more than an object count. All other types are only counted. */
export const measuredTypes: readonly string[] = Object.keys(measures);

const UNCOUNTED = ['events', 'events.events.k8s.io'];

export const isUncounted = (type: string): boolean => UNCOUNTED.includes(type);

export const usageOf = (type: string, object: KubeObject): Usage =>
  (measures[type] ?? (({ metadata }) => countOnlyUsage(type)(metadata)))(object);

/** Returns a usage function for types that quotas only count. */
export function countOnlyUsage(type: string): (about: Pick<OwnershipInfo, 'namespace' | 'uid'>) => Usage {
  const stored = { [type]: '1', [`count/${type}`]: '1' };
  return ({ namespace = '', uid }) => ({
    namespace,
    uid,
    stored,
    live: {},
    endMs: Number.POSITIVE_INFINITY,
    scopes: [],
  });
}

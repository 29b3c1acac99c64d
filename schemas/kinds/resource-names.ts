/** The resource names that containers can request, LimitRanges can limit and ResourceQuotas can count. */
import { invalid, pushInvalid } from '../meta/field-errors.js';
import { qualifiedName } from '../meta/names.js';
import type { Errors } from './pod/pod-field-rules.js';
import type { Path } from './pod/pod-path.js';
import { isHugePages } from './pod/pod-resource-defaults.js';

export const CONTAINER_RESOURCES: readonly string[] = ['cpu', 'memory', 'ephemeral-storage'];
/** Counts of objects. */
const COUNTS: readonly string[] = [
  'pods',
  'services',
  'replicationcontrollers',
  'resourcequotas',
  'secrets',
  'configmaps',
  'persistentvolumeclaims',
  'services.nodeports',
  'services.loadbalancers',
];
const QUOTA_RESOURCES: readonly string[] = [
  ...CONTAINER_RESOURCES,
  ...COUNTS,
  'requests.cpu',
  'requests.memory',
  'requests.storage',
  'requests.ephemeral-storage',
  'limits.cpu',
  'limits.memory',
  'limits.ephemeral-storage',
];

/** A Kubernetes resource: its name has no domain, or is in kubernetes.io. */
export const isNativeResource = (name: string) => !name.includes('/') || name.includes('kubernetes.io/');

/** A third-party resource with integer quantities, such as one from a device plugin. */
export function isExtendedResource(name: string): boolean {
  if (isNativeResource(name) || name.startsWith('requests.')) return false;
  return qualifiedName(`requests.${name}`).length === 0;
}

export const isOvercommittable = (name: string) => isNativeResource(name) && !isHugePages(name);
/** Whether quantities must be integers. */
export const isWholeResource = (name: string) => COUNTS.includes(name) || isExtendedResource(name);
/** Whether the name is a standard quota resource, which needs no domain. */
export const isQuotaResource = (name: string) =>
  QUOTA_RESOURCES.includes(name) || isHugePages(name) || name.startsWith('requests.hugepages-');

/** Any resource. */
export function checkResourceName(errors: Errors, path: Path, name: string): void {
  const messages = qualifiedName(name);
  if (messages.length > 0) return pushInvalid(errors, path, name, messages);
  if (!name.includes('/') && name !== 'storage' && !isQuotaResource(name)) {
    errors.push(invalid(path, name, 'must be a standard resource type or fully qualified'));
  }
}

export function checkContainerResourceName(errors: Errors, path: Path, name: string): void {
  if (CONTAINER_RESOURCES.includes(name)) return;
  checkResourceName(errors, path, name);
  if (!name.includes('/')) {
    if (!isHugePages(name)) errors.push(invalid(path, name, 'must be a standard resource for containers'));
  } else if (!isNativeResource(name) && !isExtendedResource(name)) {
    errors.push(invalid(path, name, "doesn't follow extended resource name standard"));
  }
}

/** The quota usage of Services and PersistentVolumeClaims. */
import { storageClassOf } from '../pod/claim-spec.js';
import type { KubeObject, Service } from '../../meta/object.js';
import { compareQuantities } from '../../meta/quantity.js';
import type { Amounts, Usage } from './usage.js';

const BY_CLASS = '.storageclass.storage.k8s.io/';

const usageOf = ({ metadata }: KubeObject, stored: Amounts, scopes: Usage['scopes']): Usage => ({
  namespace: metadata.namespace ?? '',
  uid: metadata.uid,
  stored,
  live: {},
  endMs: Number.POSITIVE_INFINITY,
  scopes,
});

function nodePortsOf({ spec }: Service): number {
  const ports = spec?.ports ?? [];
  if (spec?.type === 'NodePort') return ports.length;
  if (spec?.type !== 'LoadBalancer') return 0;
  return spec.allocateLoadBalancerNodePorts === false ? ports.filter(({ nodePort }) => nodePort).length : ports.length;
}

export function usageOfService(object: KubeObject): Usage {
  const service = object as Service;
  const amounts = {
    services: '1',
    'count/services': '1',
    'services.nodeports': String(nodePortsOf(service)),
    'services.loadbalancers': service.spec?.type === 'LoadBalancer' ? '1' : '0',
  };
  return usageOf(object, amounts, []);
}

/** If an expansion request was later reduced, the volume may already have the larger, allocated size. */
function storageOf({ spec, status }: KubeObject): string | undefined {
  const requested: string | undefined = spec?.resources?.requests?.storage;
  const allocated: string | undefined = status?.['allocatedResources']?.storage;
  return requested !== undefined && allocated !== undefined && compareQuantities(allocated, requested) > 0
    ? allocated
    : requested;
}

function attributeScopes({ spec, status }: KubeObject): Usage['scopes'] {
  const names = [
    spec?.volumeAttributesClassName,
    status?.['currentVolumeAttributesClassName'],
    status?.['modifyVolumeStatus']?.targetVolumeAttributesClassName,
  ].filter(Boolean);
  return names.length === 0 ? [{}] : names.map((VolumeAttributesClass) => ({ VolumeAttributesClass }));
}

export function usageOfClaim(object: KubeObject): Usage {
  const storage = storageOf(object);
  const amounts: Amounts = {
    persistentvolumeclaims: '1',
    ...(storage !== undefined && { 'requests.storage': storage }),
  };
  const className = storageClassOf(object);
  const ofClass = Object.entries(amounts).map(([name, amount]) => [className + BY_CLASS + name, amount]);
  const all = { ...amounts, 'count/persistentvolumeclaims': '1', ...(className && Object.fromEntries(ofClass)) };
  return usageOf(object, all, attributeScopes(object));
}

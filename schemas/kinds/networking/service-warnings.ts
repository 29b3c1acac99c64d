/** Kubernetes' warnings about valid Services. */
import { trimSpace } from '../../go/strings.js';
import type { Service } from '../../meta/object.js';
import { cidrWarnings, ipWarnings } from './ip-rules.js';
import { isHeadless } from './service-spec.js';

const TOPOLOGY_HINTS = 'service.kubernetes.io/topology-aware-hints';
const TOPOLOGY_MODE = 'service.kubernetes.io/topology-mode';

function headlessWarnings({ spec = {} }: Service): string[] {
  const ignored = [
    spec.loadBalancerIP ? 'spec.loadBalancerIP' : '',
    spec.externalIPs?.length ? 'spec.externalIPs' : '',
    spec.sessionAffinity === 'None' ? '' : 'spec.SessionAffinity',
  ];
  return ignored.filter(Boolean).map((field) => `${field} is ignored for headless services`);
}

function typeWarnings({ spec = {} }: Service): string[] {
  const isName = spec.type === 'ExternalName';
  if (isName && spec.externalIPs?.length) return ['spec.externalIPs is ignored when spec.type is "ExternalName"'];
  if (!isName && spec.externalName) return ['spec.externalName is ignored when spec.type is not "ExternalName"'];
  return [];
}

/** Returns warnings in Kubernetes' order. */
export function serviceWarnings(service: Service): string[] {
  const { metadata, spec = {} } = service;
  const warnings: string[] = [];
  if (metadata.annotations?.[TOPOLOGY_HINTS] !== undefined) {
    warnings.push(`annotation ${TOPOLOGY_HINTS} is deprecated, please use ${TOPOLOGY_MODE} instead`);
  }
  const headless = isHeadless(spec) && spec.type === 'ClusterIP';
  if (headless) warnings.push(...headlessWarnings(service));
  else (spec.clusterIPs ?? []).forEach((ip, i) => warnings.push(...ipWarnings(`spec.clusterIPs[${i}]`, ip)));
  const { externalIPs = [], loadBalancerIP, loadBalancerSourceRanges = [] } = spec;
  externalIPs.forEach((ip, i) => warnings.push(...ipWarnings(`spec.externalIPs[${i}]`, ip)));
  if (externalIPs.length > 0 && !headless && spec.type !== 'ExternalName') {
    warnings.push('spec.externalIPs is deprecated and may no longer be implemented in some clusters');
  }
  if (loadBalancerIP) warnings.push(...ipWarnings('spec.loadBalancerIP', loadBalancerIP));
  loadBalancerSourceRanges.forEach((range, i) =>
    warnings.push(...cidrWarnings(`spec.loadBalancerSourceRanges[${i}]`, trimSpace(range))),
  );
  warnings.push(...typeWarnings(service));
  if (spec.trafficDistribution === 'PreferClose') {
    warnings.push('spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"');
  }
  return warnings;
}

/** Kubernetes' rules for Services. */
import type { FieldError } from '../../errors.js';
import { trimSpace } from '../../go/strings.js';
import { forbidden, invalid, IMMUTABLE, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { validateLabels } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label, dns1123Subdomain, portNumber, qualifiedName } from '../../meta/names.js';
import type { Service } from '../../meta/object.js';
import { ALIASES_MAX, aliasAnnotations, aliasError } from '../../stacks/dns-aliases.js';
import { ratcheted } from '../ratcheting.js';
import { endpointIp, looseCidr, looseIp } from './ip-rules.js';
import { serviceAddressChangeErrors, serviceAddressErrors } from './service-address-rules.js';
import { checkRepeatedPorts, checkServicePorts, oneOf } from './service-port-rules.js';
import {
  hasAddress,
  isHeadless,
  isExternallyAccessible,
  needsHealthCheck,
  NO_ADDRESS,
  type ServiceSpec,
} from './service-spec.js';

const RULES = { namespaced: true, nameRule: dns1123Label };
const TYPES = ['ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort'];
const AFFINITIES = ['ClientIP', 'None'];
const TRAFFIC_POLICIES = ['Cluster', 'Local'];
const DISTRIBUTIONS = ['PreferClose', 'PreferSameZone', 'PreferSameNode'];
const AFFINITY_TIMEOUT_MAX_SECONDS = 86_400;
const BALANCERS_ONLY = "may only be used when `type` is 'LoadBalancer'";
const SOURCE_RANGES = 'service.beta.kubernetes.io/load-balancer-source-ranges';
const TOPOLOGY_HINTS = 'service.kubernetes.io/topology-aware-hints';
const TOPOLOGY_MODE = 'service.kubernetes.io/topology-mode';

function checkAliases(errors: FieldError[], { annotations }: Service['metadata']): void {
  let count = 0;
  for (const { key, names } of aliasAnnotations(annotations)) {
    const path = `metadata.annotations[${key}]`;
    count += names.length;
    if (count > ALIASES_MAX)
      return void errors.push(ratcheted(forbidden(path, `a Service may have at most ${ALIASES_MAX} DNS aliases`)));
    for (const name of names) {
      const error = aliasError(name);
      if (error !== undefined) errors.push(ratcheted(invalid(path, name, error)));
    }
  }
}

function checkTopology(errors: FieldError[], { annotations = {} }: Service['metadata']): void {
  const [mode, hints] = [annotations[TOPOLOGY_MODE], annotations[TOPOLOGY_HINTS]];
  if (mode === undefined || hints === undefined || mode === hints) return;
  const reason = `must match annotations[${TOPOLOGY_HINTS}] when both are specified`;
  errors.push(invalid(`metadata.annotations[${TOPOLOGY_MODE}]`, mode, reason));
}

function checkType(errors: FieldError[], spec: ServiceSpec): void {
  const { type, ports = [], clusterIPs = [], externalName = '' } = spec;
  if (ports.length === 0 && !isHeadless(spec) && hasAddress(spec)) errors.push(required('spec.ports'));
  if (isHeadless(spec) && (type === 'LoadBalancer' || type === 'NodePort')) {
    errors.push(invalid('spec.clusterIPs[0]', NO_ADDRESS, `may not be set to '${NO_ADDRESS}' for ${type} services`));
  }
  if (hasAddress(spec)) return;
  const foreign = 'may not be set for ExternalName services';
  if (clusterIPs.length > 0) errors.push(forbidden('spec.clusterIPs', foreign));
  if (spec.ipFamilies?.length) errors.push(forbidden('spec.ipFamilies', foreign));
  if (spec.ipFamilyPolicy !== undefined) errors.push(forbidden('spec.ipFamilyPolicy', foreign));
  const name = externalName.endsWith('.') ? externalName.slice(0, -1) : externalName;
  if (name === '') errors.push(required('spec.externalName'));
  else pushInvalid(errors, 'spec.externalName', name, dns1123Subdomain(name));
}

function checkAffinity(errors: FieldError[], { sessionAffinity, sessionAffinityConfig }: ServiceSpec): void {
  oneOf(errors, 'spec.sessionAffinity', sessionAffinity, AFFINITIES);
  const seconds = sessionAffinityConfig?.clientIP?.timeoutSeconds;
  if (seconds === undefined || (seconds > 0 && seconds <= AFFINITY_TIMEOUT_MAX_SECONDS)) return;
  const rule = `must be greater than 0 and less than ${AFFINITY_TIMEOUT_MAX_SECONDS}`;
  errors.push(invalid('spec.sessionAffinityConfig.clientIP.timeoutSeconds', seconds, rule));
}

function checkExternalIps(errors: FieldError[], { externalIPs = [] }: ServiceSpec): void {
  for (const [i, ip] of externalIPs.entries()) {
    const messages = looseIp(ip);
    pushInvalid(errors, `spec.externalIPs[${i}]`, ip, messages.length > 0 ? messages : endpointIp(ip));
  }
}

function checkSourceRanges(errors: FieldError[], { metadata, spec = {} }: Service): void {
  const { type, loadBalancerSourceRanges: ranges = [] } = spec;
  const annotation = metadata.annotations?.[SOURCE_RANGES];
  const isField = ranges.length > 0;
  if (!isField && annotation === undefined) return;
  const path = isField ? 'spec.LoadBalancerSourceRanges' : `metadata.annotations[${SOURCE_RANGES}]`;
  if (type !== 'LoadBalancer') errors.push(forbidden(path, BALANCERS_ONLY));
  const list = isField ? ranges : annotation && trimSpace(annotation) ? annotation.split(',') : [];
  for (const [i, range] of list.map(trimSpace).entries()) {
    for (const reason of looseCidr(range))
      errors.push(ratcheted(invalid(isField ? `${path}[${i}]` : path, range, reason)));
  }
}

function checkBalancer(errors: FieldError[], { type, allocateLoadBalancerNodePorts, loadBalancerClass }: ServiceSpec) {
  const isBalancer = type === 'LoadBalancer';
  if (isBalancer && allocateLoadBalancerNodePorts === undefined) errors.push(required('allocateLoadBalancerNodePorts'));
  if (!isBalancer && allocateLoadBalancerNodePorts !== undefined) {
    errors.push(forbidden('spec.allocateLoadBalancerNodePorts', BALANCERS_ONLY));
  }
  if (loadBalancerClass === undefined) return;
  const path = 'spec.loadBalancerClass';
  if (isBalancer) pushInvalid(errors, path, loadBalancerClass, qualifiedName(loadBalancerClass));
  else errors.push(forbidden(path, BALANCERS_ONLY));
}

function checkTraffic(errors: FieldError[], spec: ServiceSpec): void {
  const { externalTrafficPolicy: external, internalTrafficPolicy: internal, healthCheckNodePort: healthPort } = spec;
  const path = 'spec.externalTrafficPolicy';
  if (isExternallyAccessible(spec)) oneOf(errors, path, external, TRAFFIC_POLICIES);
  else if (external) errors.push(invalid(path, external, 'may only be set for externally-accessible services'));
  const healthPath = 'spec.healthCheckNodePort';
  if (needsHealthCheck(spec)) {
    if (healthPort) pushInvalid(errors, healthPath, healthPort, portNumber(healthPort));
    else errors.push(required(healthPath));
  } else if (healthPort) {
    const reason = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    errors.push(invalid(healthPath, healthPort, reason));
  }
  if (hasAddress(spec) || internal) oneOf(errors, 'spec.internalTrafficPolicy', internal, TRAFFIC_POLICIES);
  const { trafficDistribution } = spec;
  if (trafficDistribution !== undefined && !DISTRIBUTIONS.includes(trafficDistribution)) {
    errors.push(notSupported('spec.trafficDistribution', trafficDistribution, DISTRIBUTIONS));
  }
}

/** Returns errors in Kubernetes' order. */
export function validateService(service: Service): FieldError[] {
  const { metadata, spec = {} } = service;
  const errors = validateObjectMeta(metadata, RULES);
  checkTopology(errors, metadata);
  checkAliases(errors, metadata);
  checkType(errors, spec);
  checkServicePorts(errors, spec);
  if (spec.selector) validateLabels(errors, spec.selector, 'spec.selector');
  checkAffinity(errors, spec);
  errors.push(...serviceAddressErrors(spec));
  checkExternalIps(errors, spec);
  oneOf(errors, 'spec.type', spec.type, TYPES);
  checkRepeatedPorts(errors, spec);
  checkSourceRanges(errors, service);
  checkBalancer(errors, spec);
  checkTraffic(errors, spec);
  return errors;
}

export function validateServiceUpdate(next: Service, previous: Service): FieldError[] {
  const [spec, old] = [next.spec ?? {}, previous.spec ?? {}];
  const errors = serviceAddressChangeErrors(spec, old);
  const areBalancers = spec.type === 'LoadBalancer' && old.type === 'LoadBalancer';
  if (areBalancers && spec.loadBalancerClass !== old.loadBalancerClass) {
    errors.push(invalid('spec.loadBalancerClass', spec.loadBalancerClass, 'may not change once set'));
  }
  if (needsHealthCheck(spec) && needsHealthCheck(old) && spec.healthCheckNodePort !== old.healthCheckNodePort) {
    errors.push(forbidden('spec.healthCheckNodePort', IMMUTABLE));
  }
  return errors;
}

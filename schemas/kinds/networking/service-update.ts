/**
 * Prepares a Service update: carries over allocated values that the update omits, and drops fields that a new type does
 * not use.
 */
import { deepEqual } from '../../meta/deep-equal.js';
import type { Service } from '../../meta/object.js';
import { applyServiceDefaults } from './service-defaults.js';
import {
  hasAddress,
  hasNodePorts,
  isExternallyAccessible,
  needsHealthCheck,
  type ServicePort,
  type ServiceSpec,
} from './service-spec.js';

const getsNodePorts = (spec: ServiceSpec) => hasNodePorts(spec) && spec.allocateLoadBalancerNodePorts !== false;

const nodePortsOf = ({ ports = [] }: ServiceSpec) =>
  new Set(ports.map(({ nodePort }) => nodePort || 0).filter(Boolean));

const isSubset = (some: ReadonlySet<number>, all: ReadonlySet<number>) => [...some].every((port) => all.has(port));

/** Carries allocated node ports over to the ports with the same names, unless the update uses them elsewhere. */
function withNodePorts(ports: readonly ServicePort[], spec: ServiceSpec, old: ServiceSpec): ServicePort[] {
  const before = nodePortsOf(old);
  const used = new Set([...nodePortsOf(spec)].filter((nodePort) => before.has(nodePort)));
  const byName = new Map((old.ports ?? []).map(({ name = '', nodePort }) => [name, nodePort]));
  return ports.map((port) => {
    const nodePort = port.nodePort ? undefined : byName.get(port.name ?? '');
    return nodePort && !used.has(nodePort) ? { ...port, nodePort } : port;
  });
}

/** Keeps allocated values that the update omits, so that the original manifest can be applied again. */
function keepAllocated(spec: ServiceSpec, old: ServiceSpec): void {
  if (hasAddress(old) && hasAddress(spec)) {
    if (!spec.clusterIP && old.clusterIP) spec.clusterIP = old.clusterIP;
    if (!spec.clusterIPs?.length && old.clusterIPs?.length) spec.clusterIPs = old.clusterIPs;
  }
  if (getsNodePorts(old) && getsNodePorts(spec)) spec.ports = withNodePorts(spec.ports ?? [], spec, old);
  if (needsHealthCheck(old) && needsHealthCheck(spec) && !spec.healthCheckNodePort && old.healthCheckNodePort) {
    spec.healthCheckNodePort = old.healthCheckNodePort;
  }
}

/** Keeps `clusterIP` and `clusterIPs` in sync, because a client may know and change only one of them. */
function alignAddresses(spec: ServiceSpec, old: ServiceSpec): void {
  if (old.clusterIPs?.length && !spec.clusterIPs?.length && spec.clusterIP === old.clusterIP) {
    spec.clusterIPs = old.clusterIPs;
  }
  if ((spec.clusterIP ?? '') === (old.clusterIP ?? '')) return;
  if (!deepEqual(spec.clusterIPs ?? [], old.clusterIPs ?? [])) return;
  if (spec.clusterIP) spec.clusterIPs = [spec.clusterIP];
  else delete spec.clusterIPs;
}

function drop(spec: ServiceSpec, old: ServiceSpec, ...fields: readonly (keyof ServiceSpec)[]): void {
  if (!fields.every((field) => deepEqual(spec[field], old[field]))) return;
  for (const field of fields) delete spec[field];
}

function withoutNodePort(port: ServicePort): ServicePort {
  const copy = { ...port };
  delete copy.nodePort;
  return copy;
}

/**
 * Drops the fields that only the previous type used. A field that the update also changes is left for validation to
 * reject.
 */
function dropFieldsOfPreviousType(spec: ServiceSpec, old: ServiceSpec): void {
  if (hasAddress(old) && !hasAddress(spec)) {
    drop(spec, old, 'clusterIP', 'clusterIPs');
    drop(spec, old, 'ipFamilies');
    drop(spec, old, 'ipFamilyPolicy');
  }
  if (hasNodePorts(old) && !hasNodePorts(spec) && isSubset(nodePortsOf(spec), nodePortsOf(old))) {
    if (spec.ports) spec.ports = spec.ports.map(withoutNodePort);
  }
  if (needsHealthCheck(old) && !needsHealthCheck(spec)) drop(spec, old, 'healthCheckNodePort');
  if (old.type === 'LoadBalancer' && spec.type !== 'LoadBalancer') {
    drop(spec, old, 'allocateLoadBalancerNodePorts');
    drop(spec, old, 'loadBalancerClass');
  }
  if (isExternallyAccessible(old) && !isExternallyAccessible(spec)) drop(spec, old, 'externalTrafficPolicy');
}

/** Modifies `next` in place. Its defaults may not have been applied yet. */
export function carryOverService(next: Service, previous: Service): void {
  next.spec = { ...next.spec };
  applyServiceDefaults(next);
  const old = previous.spec ?? {};
  keepAllocated(next.spec, old);
  alignAddresses(next.spec, old);
  dropFieldsOfPreviousType(next.spec, old);
  const { status } = previous;
  next.status = next.spec.type === 'LoadBalancer' && status ? status : { ...status, loadBalancer: {} };
}

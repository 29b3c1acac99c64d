/** Finds the addresses at which a service's ports are published. Pure. */
import type { KubeObject, Pod, Service } from '../../schemas/meta/object.js';
import { isTerminating, serviceOf } from './stack-objects.js';

export interface PublishedAddress {
  /** `<pending>` until a pod has a node or a load balancer has an address, and `<any node>` for a node port. */
  readonly host: string;
  readonly published: number;
  readonly target: number | string;
  readonly protocol: string;
}

const PENDING = '<pending>';

/** `pods` are those of the service, and `services` those of the stack. */
export function addressesOf(name: string, pods: readonly Pod[], services: readonly KubeObject[]): PublishedAddress[] {
  const active = pods.filter(
    (pod) => !isTerminating(pod) && !['Succeeded', 'Failed'].includes(pod.status?.phase ?? ''),
  );
  const own = services.filter((service) => serviceOf(service) === name) as Service[];
  return [...active.flatMap(hostPortsOf), ...own.flatMap(servicePortsOf)];
}

const hostPortsOf = ({ spec, status }: Pod): PublishedAddress[] =>
  (spec.containers[0]?.ports ?? []).flatMap(({ hostPort, hostIP, containerPort, protocol = 'TCP' }) => {
    const host = hostIP && hostIP !== '0.0.0.0' ? hostIP : (status?.hostIP ?? PENDING);
    return hostPort ? [{ host, published: hostPort, target: containerPort, protocol }] : [];
  });

function servicePortsOf({ spec, status }: Service): PublishedAddress[] {
  if (spec?.type !== 'LoadBalancer' && spec?.type !== 'NodePort') return [];
  const [ingress] = status?.loadBalancer?.ingress ?? [];
  const isBalanced = spec.type === 'LoadBalancer';
  const host = isBalanced ? (ingress?.ip ?? ingress?.hostname ?? PENDING) : '<any node>';
  return (spec.ports ?? []).map(({ port, nodePort, targetPort = port, protocol = 'TCP' }) => ({
    host,
    published: isBalanced ? port : (nodePort ?? 0),
    target: targetPort,
    protocol,
  }));
}

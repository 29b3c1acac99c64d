/** The labels by which an agent finds its sandboxes and containers after a restart. */
import type { ContainerSpec, PodIdentity, SandboxSpec } from './container-runtime.js';

/** Everything that Troupe creates in a runtime is labeled with both values. Objects without them are ignored. */
export interface Owner {
  readonly nodeName: string;
  readonly clusterId: string;
}

export const labels = {
  node: 'io.troupe.node',
  cluster: 'io.troupe.cluster',
  type: 'io.troupe.type',
  attempt: 'io.troupe.attempt',
  containerKind: 'io.troupe.container.kind',
  sandbox: 'io.troupe.sandbox',
  sharedPid: 'io.troupe.shared-pid',
  runtimeHandler: 'io.troupe.runtime-handler',
  /** The IP address of a sandbox if the agent has assigned it. */
  address: 'io.troupe.address',
  /** The address of the other IP family. */
  secondAddress: 'io.troupe.address.second',
  /** The host ports that the agent forwards to that address, as JSON. */
  ports: 'io.troupe.ports',
  // The labels that other tools, such as cAdvisor and log shippers, look for.
  podNamespace: 'io.kubernetes.pod.namespace',
  podName: 'io.kubernetes.pod.name',
  podUid: 'io.kubernetes.pod.uid',
  containerName: 'io.kubernetes.container.name',
} as const;

export type Labels = Readonly<Record<string, string>>;

export function ownerLabels(owner: Owner): Labels {
  return { [labels.node]: owner.nodeName, [labels.cluster]: owner.clusterId };
}

/** Returns the `label` filter that restricts lists and events to this node's objects. */
export function ownerFilter(owner: Owner): string[] {
  return Object.entries(ownerLabels(owner)).map(([name, value]) => `${name}=${value}`);
}

function podLabels(pod: PodIdentity): Labels {
  return { [labels.podNamespace]: pod.namespace, [labels.podName]: pod.name, [labels.podUid]: pod.uid };
}

export function sandboxLabels(owner: Owner, spec: SandboxSpec): Record<string, string> {
  return {
    ...spec.labels,
    ...ownerLabels(owner),
    ...podLabels(spec.pod),
    [labels.type]: 'sandbox',
    [labels.attempt]: String(spec.attempt),
    ...(spec.shareProcessNamespace && !spec.hostPID ? { [labels.sharedPid]: 'true' } : {}),
    ...(spec.runtimeHandler === undefined ? {} : { [labels.runtimeHandler]: spec.runtimeHandler }),
  };
}

export function containerLabels(owner: Owner, sandboxId: string, spec: ContainerSpec): Record<string, string> {
  return {
    ...spec.labels,
    ...ownerLabels(owner),
    ...podLabels(spec.pod),
    [labels.type]: 'container',
    [labels.attempt]: String(spec.attempt),
    [labels.containerName]: spec.name,
    [labels.containerKind]: spec.kind,
    [labels.sandbox]: sandboxId,
  };
}

export function podOf(found: Labels): PodIdentity {
  return {
    namespace: found[labels.podNamespace] ?? '',
    name: found[labels.podName] ?? '',
    uid: found[labels.podUid] ?? '',
  };
}

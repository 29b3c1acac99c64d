/**
 * The sets of pods that policies select, in a form that the kernel can match: addresses, or addresses with a resolved
 * named port.
 */
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { type LabelSelector, type Labels, matchesSelector } from '../../schemas/meta/label-selector.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { Protocol } from '../../schemas/messages/service-feeds.js';
import { networkLabelsOf } from '../../schemas/kinds/pod/spares.js';

/** The fields of a pod that policies need. */
export interface PolicyPod {
  readonly uid: string;
  readonly namespace: string;
  readonly node: string;
  readonly labels: Labels;
  readonly addresses: readonly string[];
  /** The named ports. */
  readonly ports: readonly { readonly name: string; readonly protocol: Protocol; readonly port: number }[];
}

/** Absent fields select everything. */
export interface PodSet {
  readonly namespace?: string;
  readonly namespaces?: LabelSelector;
  readonly pods?: LabelSelector;
  /** If set, the elements are endpoints (address, protocol and port) instead of addresses. */
  readonly port?: { readonly name: string; readonly protocol: Protocol };
}

/** Returns undefined for pods that policies cannot select. Host-network pods are indistinguishable from their node. */
export function policyPod({ metadata, spec, status }: Pod): PolicyPod | undefined {
  if (!spec.nodeName || spec.hostNetwork || isTerminalPhase(status?.phase)) return undefined;
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  return {
    uid: metadata.uid,
    namespace: metadata.namespace ?? '',
    node: spec.nodeName,
    labels: networkLabelsOf(metadata) ?? {},
    addresses: (status?.podIPs ?? []).flatMap(({ ip }) => ip ?? []),
    ports: containers.flatMap(({ ports = [] }) =>
      ports.flatMap(({ name, protocol = 'TCP', containerPort }) =>
        name ? [{ name, protocol: protocol as Protocol, port: containerPort }] : [],
      ),
    ),
  };
}

/** The elements that a pod contributes to a set: `10.200.0.5`, or `10.200.0.5 TCP 8080`. */
export function elementsOf(set: PodSet, pod: PolicyPod, namespaceLabels: Labels | undefined): readonly string[] {
  if (set.namespace !== undefined && set.namespace !== pod.namespace) return [];
  if (set.namespaces && !matchesSelector(set.namespaces, namespaceLabels)) return [];
  if (set.pods && !matchesSelector(set.pods, pod.labels)) return [];
  const { port: wanted } = set;
  if (!wanted) return pod.addresses;
  const ports = pod.ports.filter(({ name, protocol }) => name === wanted.name && protocol === wanted.protocol);
  return ports.flatMap(({ protocol, port }) => pod.addresses.map((address) => `${address} ${protocol} ${port}`));
}

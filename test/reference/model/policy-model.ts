/**
 * A slow reference model of the connections that NetworkPolicies allow, written from the Kubernetes documentation. It
 * shares no code with the policy compiler.
 */
import type { NetworkPolicy } from '../../../networking/policies/compile-policy.js';

export interface ModelPod {
  readonly uid: string;
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly address: string;
  readonly ports: readonly { readonly name: string; readonly protocol: string; readonly port: number }[];
}

/** One side of a connection: a pod, or some other machine. */
export type ModelSide = ModelPod | { readonly address: string };

export interface ModelCluster {
  readonly policies: readonly NetworkPolicy[];
  /** The labels of each namespace, by name. */
  readonly namespaces: ReadonlyMap<string, Readonly<Record<string, string>>>;
}

export interface ModelTarget {
  readonly protocol: string;
  readonly port: number;
}

type Spec = NonNullable<NetworkPolicy['spec']>;
type Selector = Spec['podSelector'];
type Rule = NonNullable<Spec['ingress']>[number];
type Peer = NonNullable<Rule['from']>[number];
type Port = NonNullable<Rule['ports']>[number];

const isPod = (side: ModelSide): side is ModelPod => 'uid' in side;

export function mayConnect(cluster: ModelCluster, from: ModelSide, to: ModelSide, target: ModelTarget): boolean {
  // "If a pod connects to itself, it can't be blocked."
  if (from.address === to.address) return true;
  return mayLeave(cluster, from, to, target) && mayEnter(cluster, from, to, target);
}

function mayEnter(cluster: ModelCluster, from: ModelSide, to: ModelSide, target: ModelTarget): boolean {
  if (!isPod(to)) return true;
  const isolating = cluster.policies.filter((policy) => selects(policy, to) && hasType(policy, 'Ingress'));
  if (isolating.length === 0) return true;
  for (const policy of isolating)
    for (const { from: peers, ports } of policy.spec?.ingress ?? [])
      if (isPeer(cluster, policy, peers, from) && isPort(ports, to, target)) return true;
  return false;
}

function mayLeave(cluster: ModelCluster, from: ModelSide, to: ModelSide, target: ModelTarget): boolean {
  if (!isPod(from)) return true;
  const isolating = cluster.policies.filter((policy) => selects(policy, from) && hasType(policy, 'Egress'));
  if (isolating.length === 0) return true;
  for (const policy of isolating)
    for (const { to: peers, ports } of policy.spec?.egress ?? [])
      if (isPeer(cluster, policy, peers, to) && isPort(ports, to, target)) return true;
  return false;
}

const selects = ({ metadata, spec }: NetworkPolicy, pod: ModelPod): boolean =>
  metadata.namespace === pod.namespace && matches(spec?.podSelector, pod.labels);

function hasType({ spec }: NetworkPolicy, type: 'Ingress' | 'Egress'): boolean {
  if (spec?.policyTypes && spec.policyTypes.length > 0) return spec.policyTypes.includes(type);
  return type === 'Ingress' || (spec?.egress ?? []).length > 0;
}

function isPeer(cluster: ModelCluster, policy: NetworkPolicy, peers: readonly Peer[] | undefined, side: ModelSide) {
  if (!peers || peers.length === 0) return true;
  return peers.some(({ ipBlock, podSelector, namespaceSelector }) => {
    if (ipBlock)
      return isIn(ipBlock.cidr, side.address) && !(ipBlock.except ?? []).some((one) => isIn(one, side.address));
    if (!isPod(side)) return false;
    const isNamespace = namespaceSelector
      ? matches(namespaceSelector, cluster.namespaces.get(side.namespace) ?? {})
      : side.namespace === policy.metadata.namespace;
    return isNamespace && (!podSelector || matches(podSelector, side.labels));
  });
}

function isPort(ports: readonly Port[] | undefined, to: ModelSide, target: ModelTarget): boolean {
  if (!ports || ports.length === 0) return true;
  return ports.some(({ protocol = 'TCP', port, endPort }) => {
    if (protocol !== target.protocol) return false;
    if (port === undefined) return true;
    if (typeof port === 'number') return endPort ? target.port >= port && target.port <= endPort : target.port === port;
    if (!isPod(to)) return false;
    return to.ports.some((one) => one.name === port && one.protocol === protocol && one.port === target.port);
  });
}

function matches(selector: Selector | undefined, labels: Readonly<Record<string, string>>): boolean {
  for (const [key, value] of Object.entries(selector?.matchLabels ?? {})) if (labels[key] !== value) return false;
  for (const { key, operator, values = [] } of selector?.matchExpressions ?? []) {
    const value = labels[key];
    if (operator === 'Exists' && value === undefined) return false;
    if (operator === 'DoesNotExist' && value !== undefined) return false;
    if (operator === 'In' && (value === undefined || !values.includes(value))) return false;
    if (operator === 'NotIn' && value !== undefined && values.includes(value)) return false;
  }
  return true;
}

/** IPv4 only. */
function isIn(cidr: string, address: string): boolean {
  const [base = '', bits = '32'] = cidr.split('/');
  const binary = (text: string) =>
    text
      .split('.')
      .map((part) => Number(part).toString(2).padStart(8, '0'))
      .join('');
  return binary(base).slice(0, Number(bits)) === binary(address).slice(0, Number(bits));
}

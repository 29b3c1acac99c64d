/**
 * Generates small random clusters with NetworkPolicies. Names come from small sets, so that policies often select pods.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Protocol } from '../../../schemas/messages/service-feeds.js';
import type { NetworkPolicy } from '../../../networking/policies/compile-policy.js';
import type { PolicyPod } from '../../../networking/policies/pod-sets.js';
import type { ModelCluster, ModelPod, ModelSide, ModelTarget } from './policy-model.js';

type Below = (limit: number) => number;
type Spec = NonNullable<NetworkPolicy['spec']>;
type Rule = NonNullable<Spec['ingress']>[number];
type Port = NonNullable<Rule['ports']>[number];
type Peer = NonNullable<Rule['from']>[number];

export interface PolicyCluster extends ModelCluster {
  readonly pods: readonly (PolicyPod & ModelPod)[];
}

const NAMESPACES = ['a', 'b', 'c'];
const NODES = ['node-1', 'node-2'];
const PORT_NAMES = ['http', 'admin'];

/** The values from which pods and policies are generated. */
export interface PolicyWords {
  /** The pods' addresses. If absent, the number of pods is random. */
  readonly addresses?: readonly string[];
  readonly ports: readonly number[];
  readonly protocols: readonly Protocol[];
  readonly cidrs: readonly string[];
  /** The possible `except` ranges of some of the `cidrs`. */
  readonly exceptions: Readonly<Record<string, readonly string[]>>;
}

const USUAL: PolicyWords = {
  ports: [80, 81, 443, 8_080],
  protocols: ['TCP', 'TCP', 'UDP', 'SCTP'],
  cidrs: ['10.0.0.0/8', '10.1.0.0/28', '10.1.0.4/30', '10.1.0.5/32', '192.0.2.0/24', '0.0.0.0/0'],
  exceptions: {
    '10.0.0.0/8': ['10.1.0.0/29', '10.1.0.9/32'],
    '10.1.0.0/28': ['10.1.0.2/31', '10.1.0.4/32'],
    '0.0.0.0/0': ['10.1.0.0/16', '192.0.2.0/25'],
  },
};

const one = <T>(below: Below, list: readonly T[]): T => list[below(list.length)]!;
const some = <T>(below: Below, max: number, make: () => T): T[] => Array.from({ length: below(max + 1) }, make);

const labelsOf = (below: Below): Record<string, string> => ({
  ...(below(3) > 0 && { app: one(below, ['web', 'db']) }),
  ...(below(2) > 0 && { tier: one(below, ['x', 'y']) }),
});

function selectorOf(below: Below): NonNullable<Spec['podSelector']> {
  if (below(4) === 0) return {};
  const key = one(below, ['app', 'tier']);
  const values = key === 'app' ? ['web', 'db'] : ['x', 'y'];
  if (below(2) === 0) return { matchLabels: { [key]: one(below, values) } };
  const operator = one(below, ['In', 'NotIn', 'Exists', 'DoesNotExist']);
  return { matchExpressions: [{ key, operator, ...(operator.endsWith('In') && { values: [one(below, values)] }) }] };
}

function peerOf(below: Below, { cidrs, exceptions }: PolicyWords): Peer {
  const kind = below(4);
  if (kind === 0) {
    const cidr = one(below, cidrs);
    const except = exceptions[cidr];
    return { ipBlock: { cidr, ...(except && below(2) > 0 && { except: [...except] }) } };
  }
  return {
    ...(kind !== 1 && { podSelector: selectorOf(below) }),
    ...(kind !== 2 && { namespaceSelector: selectorOf(below) }),
  };
}

function portOf(below: Below, { ports, protocols }: PolicyWords): Port {
  const protocol = { protocol: one(below, protocols) };
  const kind = below(5);
  if (kind === 0) return protocol;
  if (kind === 1) return { ...protocol, port: one(below, PORT_NAMES) };
  const port = one(below, ports);
  return { ...protocol, port, ...(kind === 2 && { endPort: port + below(400) }) };
}

function policyOf(below: Below, name: string, words: PolicyWords): NetworkPolicy {
  const ruleOf = (side: 'from' | 'to') => () => ({
    ...(below(4) > 0 && { [side]: some(below, 2, () => peerOf(below, words)) }),
    ...(below(2) > 0 && { ports: some(below, 3, () => portOf(below, words)) }),
  });
  const policyTypes = one<Spec['policyTypes']>(below, [undefined, ['Ingress'], ['Egress'], ['Ingress', 'Egress']]);
  const spec: Spec = {
    podSelector: selectorOf(below),
    ...(policyTypes && { policyTypes }),
    ...(below(5) > 0 && { ingress: some(below, 2, ruleOf('from')) }),
    ...(below(3) > 0 && { egress: some(below, 2, ruleOf('to')) }),
  };
  const metadata = { name, namespace: one(below, NAMESPACES) } as NetworkPolicy['metadata'];
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec };
}

/** `below(n)` returns a random integer less than `n`. */
export function aPolicyCluster(below: Below, words = USUAL): PolicyCluster {
  const addresses = words.addresses ?? Array.from({ length: 3 + below(8) }, (_, i) => `10.1.0.${i + 1}`);
  const pods = addresses.map((address, i) => {
    const ports = some(below, 2, () => ({
      name: one(below, PORT_NAMES),
      protocol: one(below, words.protocols),
      port: one(below, words.ports),
    }));
    const place = { namespace: one(below, NAMESPACES), node: one(below, NODES) };
    return { uid: `pod-${i}`, ...place, labels: labelsOf(below), address, addresses: [address], ports };
  });
  return {
    pods,
    namespaces: new Map(NAMESPACES.map((name) => [name, labelsOf(below)])),
    policies: Array.from({ length: 1 + below(5) }, (_, i) => policyOf(below, `policy-${i}`, words)),
  };
}

export interface Attempt {
  readonly from: ModelSide;
  readonly to: ModelSide;
  readonly target: ModelTarget;
}

/** A connection between two pods, or between a pod and some other machine. */
export function anAttempt(below: Below, { pods }: PolicyCluster): Attempt {
  const stranger = { address: one(below, ['192.0.2.7', '192.0.2.200', '10.9.0.1']) };
  const [from, to] = [one(below, pods), one(below, pods)];
  const target = { protocol: one(below, USUAL.protocols), port: one(below, [...USUAL.ports, 82, 200]) };
  const kind = below(6);
  if (kind === 0) return { from: stranger, to, target };
  if (kind === 1) return { from, to: stranger, target };
  return isDeepStrictEqual(from, to) && below(4) > 0
    ? anAttempt(below, { pods } as PolicyCluster)
    : { from, to, target };
}

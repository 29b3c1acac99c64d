/** Evaluates the compiled policy rules of two nodes for a connection, without real machines. */
import { parseIp } from '../../../schemas/go/ip-address.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import { membersOf, nodeRules, type NodeRules, type Policies } from '../../../networking/policies/node-rules.js';
import { type AllowRule, compilePolicy } from '../../../networking/policies/compile-policy.js';
import { setName } from '../../../networking/policies/set-name.js';
import type { PolicyPod } from '../../../networking/policies/pod-sets.js';
import type { Attempt, PolicyCluster } from './policy-cluster.js';

interface Facts {
  readonly pods: readonly PolicyPod[];
  readonly namespaces: ReadonlyMap<string, Labels>;
}

/**
 * Returns a predicate that is true if both the egress rules on the source pod's node and the ingress rules on the
 * destination pod's node allow a connection.
 */
export function rulesOfCluster({ policies, pods, namespaces }: PolicyCluster): (attempt: Attempt) => boolean {
  const compiled: Policies = new Map(
    policies.map((policy) => [`${policy.metadata.namespace}/${policy.metadata.name}`, compilePolicy(policy, setName)]),
  );
  const nodes = new Map(
    [...Map.groupBy(pods, ({ node }) => node)].map(([node, own]) => [node, nodeRules(own, compiled)]),
  );
  const facts = { pods, namespaces };
  return (attempt) => {
    const { from, to } = attempt;
    if (from.address === to.address) return true;
    const passes = (side: typeof from, way: 'in' | 'out') => {
      const pod = 'uid' in side && pods.find(({ uid }) => uid === side.uid);
      return !pod || passesOn(nodes.get(pod.node)!, pod, way, attempt, facts);
    };
    return passes(from, 'out') && passes(to, 'in');
  };
}

function passesOn(rules: NodeRules, pod: PolicyPod, way: 'in' | 'out', attempt: Attempt, facts: Facts): boolean {
  const names = rules.pods.get(pod.uid)![way];
  if (!names) return true;
  const other = way === 'in' ? attempt.from : attempt.to;
  return names.some((name) =>
    rules.policies.get(name)!.some((passage) => matches(rules, passage, other.address, attempt, facts)),
  );
}

function matches(rules: NodeRules, passage: AllowRule, other: string, { to, target }: Attempt, facts: Facts): boolean {
  const isIn = (set: string, element: string) =>
    membersOf(rules.sets.get(set)!, facts.pods, facts.namespaces).has(element);
  const { pods, ranges, ports, ends } = passage;
  if (pods !== undefined && !isIn(pods, other)) return false;
  if (ranges && !ranges.some((range) => isBetween(range, other))) return false;
  if (ends !== undefined && !isIn(ends, `${to.address} ${target.protocol} ${target.port}`)) return false;
  if (!ports) return true;
  const isPort = ports.ranges.some((range) => {
    const [first, last = first] = range.split('-').map(Number);
    return target.port >= first! && target.port <= last!;
  });
  return ports.protocol === target.protocol && isPort;
}

function isBetween(range: string, address: string): boolean {
  const [first, last] = range.split('-').map((text) => parseIp(text)!);
  const { value, family } = parseIp(address)!;
  return family === first!.family && value >= first!.value && value <= last!.value;
}

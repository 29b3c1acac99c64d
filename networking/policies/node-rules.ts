/** Computes the NetworkPolicy rules that one node needs for its own pods. */
import { type Labels, matchesSelector } from '../../schemas/meta/label-selector.js';
import type { AllowRule, CompiledPolicy } from './compile-policy.js';
import { elementsOf, type PodSet, type PolicyPod } from './pod-sets.js';

/** The policies that apply to a pod in each direction. Absent: all traffic is allowed. */
export interface PodPolicies {
  readonly in?: readonly string[];
  readonly out?: readonly string[];
}

export interface NodeRules {
  /** Every pod on the node by uid, including those that no policy selects. */
  readonly pods: ReadonlyMap<string, PodPolicies>;
  /** The allow rules of each policy and direction, keyed by `in/namespace/policy` or `out/namespace/policy`. */
  readonly policies: ReadonlyMap<string, readonly AllowRule[]>;
  /** The pod sets that the allow rules refer to. */
  readonly sets: ReadonlyMap<string, PodSet>;
}

/** Keyed by `namespace/name`. */
export type Policies = ReadonlyMap<string, CompiledPolicy>;

/** `pods` are the pods on the node. */
export function nodeRules(pods: Iterable<PolicyPod>, policies: Policies): NodeRules {
  const byNamespace = Map.groupBy(policies, ([, { namespace }]) => namespace);
  const used = new Map<string, readonly AllowRule[]>();
  const sets = new Map<string, PodSet>();
  const use = (name: string, allowRules: readonly AllowRule[], { sets: all }: CompiledPolicy): string => {
    if (!used.has(name)) for (const set of allowRules.flatMap(setsOf)) sets.set(set, all.get(set)!);
    used.set(name, allowRules);
    return name;
  };
  const policiesOf = ({ namespace, labels }: PolicyPod): PodPolicies => {
    const own = (byNamespace.get(namespace) ?? []).filter(([, { selector }]) => matchesSelector(selector, labels));
    const into = own.flatMap(([key, policy]) => (policy.in ? [use(`in/${key}`, policy.in, policy)] : []));
    const out = own.flatMap(([key, policy]) => (policy.out ? [use(`out/${key}`, policy.out, policy)] : []));
    return { ...(into.length > 0 && { in: into.toSorted() }), ...(out.length > 0 && { out: out.toSorted() }) };
  };
  return { pods: new Map([...pods].map((pod) => [pod.uid, policiesOf(pod)])), policies: used, sets };
}

const setsOf = ({ pods, ends }: AllowRule): readonly string[] => [pods, ends].filter((set) => set !== undefined);

/** Returns the elements of a set, given all pods in the cluster. */
export function membersOf(
  set: PodSet,
  pods: Iterable<PolicyPod>,
  namespaces: ReadonlyMap<string, Labels>,
): ReadonlySet<string> {
  return new Set([...pods].flatMap((pod) => elementsOf(set, pod, namespaces.get(pod.namespace))));
}

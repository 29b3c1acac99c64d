/** Policies, pods and namespaces → the rules that one node needs for its own pods. Pure. */
import { type Labels, matchesSelector } from '../../schemas/meta/label-selector.js';
import type { Passage, PolicyPassages } from './passages.js';
import { elementsOf, type PodSet, type PolicyPod } from './pod-sets.js';

/** Which policies hold for a pod, each way; absent where all may pass. */
export interface PodPolicies {
  readonly in?: readonly string[];
  readonly out?: readonly string[];
}

export interface NodeRules {
  /** All pods of the node by uid, so that it knows of each whether a policy concerns it. */
  readonly pods: ReadonlyMap<string, PodPolicies>;
  /** `in/namespace/policy` → what it lets pass. */
  readonly policies: ReadonlyMap<string, readonly Passage[]>;
  /** Those that passages mention. */
  readonly sets: ReadonlyMap<string, PodSet>;
}

/** By `namespace/name`. */
export type Policies = ReadonlyMap<string, PolicyPassages>;

/** `pods`: those of the node. */
export function nodeRules(pods: Iterable<PolicyPod>, policies: Policies): NodeRules {
  const byNamespace = Map.groupBy(policies, ([, { namespace }]) => namespace);
  const used = new Map<string, readonly Passage[]>();
  const sets = new Map<string, PodSet>();
  const use = (name: string, passages: readonly Passage[], { sets: all }: PolicyPassages): string => {
    if (!used.has(name)) for (const set of passages.flatMap(setsOf)) sets.set(set, all.get(set)!);
    used.set(name, passages);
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

const setsOf = ({ pods, ends }: Passage): readonly string[] => [pods, ends].filter((set) => set !== undefined);

/** What is in a set, of all pods of the cluster. */
export function membersOf(
  set: PodSet,
  pods: Iterable<PolicyPod>,
  namespaces: ReadonlyMap<string, Labels>,
): ReadonlySet<string> {
  return new Set([...pods].flatMap((pod) => elementsOf(set, pod, namespaces.get(pod.namespace))));
}

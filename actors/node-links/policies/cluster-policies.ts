/**
 * This process's view of the cluster's NetworkPolicies and the pods that they select. It reads every pod, so it is
 * opened only once a policy exists.
 */
import { isDeepStrictEqual } from 'node:util';
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { type NodeRules, nodeRules } from '../../../networking/policies/node-rules.js';
import { type NetworkPolicy, compilePolicy, type CompiledPolicy } from '../../../networking/policies/compile-policy.js';
import { policyPod, type PodSet, type PolicyPod } from '../../../networking/policies/pod-sets.js';
import { SetMembers } from './set-members.js';

export const policySpec: ViewSpec<CompiledPolicy> = {
  type: 'networkpolicies.networking.k8s.io',
  project: (object) => compilePolicy(object as NetworkPolicy),
};

const podSpec: ViewSpec<PolicyPod> = {
  type: 'pods',
  concerns: (_, fields) => Boolean(fields['spec.nodeName']),
  project: (object) => policyPod(object as Pod),
  indexes: { node: ({ node }) => [node] },
};

const namespaceSpec: ViewSpec<Labels> = { type: 'namespaces', project: ({ metadata }) => metadata.labels ?? {} };

export class ClusterPolicies {
  readonly #members = new Map<string, SetMembers>();
  readonly #cleanups: readonly (() => void)[];
  /** Nodes whose pods have changed since the last round. */
  readonly #changed = new Set<string>();
  #isAllChanged = true;

  private constructor(
    private readonly policies: View<CompiledPolicy>,
    private readonly pods: View<PolicyPod>,
    private readonly namespaces: View<Labels>,
    private readonly wake: () => void,
  ) {
    this.#cleanups = [
      policies.onChange(() => this.#allChanged()),
      pods.onChange(({ before, after }) => this.#podChanged(before, after)),
      namespaces.onChange(({ before, after }) => {
        if (!isDeepStrictEqual(before, after)) this.#namespaceChanged();
      }),
    ];
  }

  /** `wake` is called for each change that may affect a node. */
  static async open(views: Views, wake: () => void): Promise<ClusterPolicies> {
    const opened = await Promise.all([views.of(policySpec), views.of(podSpec), views.of(namespaceSpec)]);
    return new ClusterPolicies(...opened, wake);
  }

  stop(): void {
    for (const end of this.#cleanups) end();
  }

  /** Returns the node's rules, or undefined if they are unchanged since the last round. */
  rulesOf(node: string, isNew: boolean): NodeRules | undefined {
    if (!isNew && !this.#isAllChanged && !this.#changed.has(node)) return undefined;
    return nodeRules(this.pods.by('node', node), new Map(this.policies.all()));
  }

  membersOf(name: string, set: PodSet): SetMembers {
    const labelsOf = (namespace: string) => this.namespaces.get(namespace);
    const members = this.#members.get(name) ?? new SetMembers(set, this.#allPods(), labelsOf);
    this.#members.set(name, members);
    return members;
  }

  /** Ends a round, after all nodes have been updated. Sets that are not in `used` are dropped. */
  settle(used: ReadonlySet<string>): void {
    this.#changed.clear();
    this.#isAllChanged = false;
    for (const [name, members] of this.#members)
      if (used.has(name)) members.settle();
      else this.#members.delete(name);
  }

  *#allPods(): Iterable<PolicyPod> {
    for (const [, pod] of this.pods.all()) yield pod;
  }

  #podChanged(before: PolicyPod | undefined, after: PolicyPod | undefined): void {
    if (isDeepStrictEqual(before, after)) return;
    for (const pod of [before, after]) if (pod) this.#changed.add(pod.node);
    for (const members of this.#members.values()) members.podChanged(before, after);
    this.wake();
  }

  #namespaceChanged(): void {
    for (const members of this.#members.values()) members.recount(this.#allPods());
    this.wake();
  }

  #allChanged(): void {
    this.#isAllChanged = true;
    this.wake();
  }
}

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
import { setName } from '../../../networking/policies/set-name.js';
import { policyPod, type PodSet, type PolicyPod } from '../../../networking/policies/pod-sets.js';
import { skipItem } from '../../../runtime/process/skipped-items.js';
import { SetMembers } from './set-members.js';

const policySpec: ViewSpec<CompiledPolicy> = {
  type: 'networkpolicies.networking.k8s.io',
  project(object, key) {
    const policy = compilePolicy(object as NetworkPolicy, setName);
    if (policy.problem) skipItem('network-policies', `${policySpec.type}/${key}`, policy.problem);
    return policy;
  },
  // It may select any pod of its namespace, in either direction.
  fallback: ({ namespace = '' }) => ({ namespace, selector: {}, in: [], out: [], sets: new Map() }),
};

export const podSpec: ViewSpec<PolicyPod> = {
  type: 'pods',
  readsSummaries: true,
  concerns: (_, fields) => Boolean(fields['spec.nodeName']),
  project: (object) => policyPod(object as Pod),
  // Policies still select it, but no rule allows it as a peer.
  fallback: ({ uid, namespace = '', labels = {}, fields }) => ({
    uid,
    namespace,
    labels,
    node: fields?.['spec.nodeName'] ?? '',
    addresses: [],
    ports: [],
  }),
  indexes: { node: ({ node }) => [node] },
};

const namespaceSpec: ViewSpec<Labels> = {
  type: 'namespaces',
  project: ({ metadata }) => metadata.labels ?? {},
  fallback: ({ labels = {} }) => labels,
};

/**
 * The nodes whose pods can be members of a set, or undefined for all. Sets only allow traffic, so leaving out the pods
 * that cannot reach a site fails closed.
 */
type Peers = ReadonlySet<string> | undefined;

export class ClusterPolicies {
  /** The sets in use, by their peers and name. */
  readonly #members = new Map<Peers, Map<string, SetMembers>>();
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

  membersOf(name: string, set: PodSet, peers: Peers): SetMembers {
    const labelsOf = (namespace: string) => this.namespaces.get(namespace);
    const byName = this.#members.get(peers) ?? new Map<string, SetMembers>();
    const members = byName.get(name) ?? new SetMembers(set, this.#podsOn(peers), labelsOf);
    this.#members.set(peers, byName.set(name, members));
    return members;
  }

  /** Ends a round, after all nodes have been updated. Sets that are not in `used` are dropped. */
  settle(used: ReadonlySet<SetMembers>): void {
    this.#changed.clear();
    this.#isAllChanged = false;
    for (const [peers, byName] of this.#members) {
      for (const [name, members] of byName)
        if (used.has(members)) members.settle();
        else byName.delete(name);
      if (byName.size === 0) this.#members.delete(peers);
    }
  }

  *#podsOn(peers: Peers): Iterable<PolicyPod> {
    if (peers) for (const node of peers) yield* this.pods.by('node', node);
    else for (const [, pod] of this.pods.all()) yield pod;
  }

  #podChanged(before: PolicyPod | undefined, after: PolicyPod | undefined): void {
    if (isDeepStrictEqual(before, after)) return;
    for (const pod of [before, after]) if (pod) this.#changed.add(pod.node);
    for (const [peers, byName] of this.#members) {
      const from = before && (peers?.has(before.node) ?? true) ? before : undefined;
      const to = after && (peers?.has(after.node) ?? true) ? after : undefined;
      if (from || to) for (const members of byName.values()) members.podChanged(from, to);
    }
    this.wake();
  }

  #namespaceChanged(): void {
    for (const [peers, byName] of this.#members)
      for (const members of byName.values()) members.recount(this.#podsOn(peers));
    this.wake();
  }

  #allChanged(): void {
    this.#isAllChanged = true;
    this.wake();
  }
}

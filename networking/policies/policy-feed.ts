/**
 * The per-node feed of network policies: the policies that select the node's pods, and the peers that they allow. The
 * feed is flat, so adding or removing a pod changes one item on the nodes that need it. It is empty if the cluster has
 * no policies.
 */
import type { NodeRules, PodPolicies } from './node-rules.js';
import type { AllowRule } from './compile-policy.js';
import type { FeedName, FeedSnapshot } from '../../schemas/messages/node-link-feeds.js';

/** The item's type depends on its key: `on`, `pod UID`, `in/namespace/policy` or `out/…`, and `SET ELEMENT`. */
export type PolicyItem = true | PodPolicies | readonly AllowRule[];

export const policyFeed: FeedName<PolicyItem> = { name: 'policies' };

/** This key is present while the cluster has any policy. Each pod of the node then has an item too. */
export const ANY_POLICY = 'on';

/** The position without policies. It is the same on all hosts, so that a change of host resends no empty snapshot. */
export const NO_POLICIES = 'none';

/**
 * Stands in for a lost announcement of the first policy, so that new pods wait for their rules. No host has its
 * position, so the next heartbeat causes a snapshot.
 */
export const firstPolicyNotice: FeedSnapshot<PolicyItem> = {
  kind: 'snapshot',
  feed: policyFeed.name,
  replaces: [NO_POLICIES],
  position: 'announced',
  page: 0,
  pages: 1,
  items: [[ANY_POLICY, true]],
};

export const podItem = (uid: string): string => `pod ${uid}`;

/** Returns all items except set members. */
export function ruleItems({ pods, policies }: NodeRules): ReadonlyMap<string, PolicyItem> {
  return new Map<string, PolicyItem>([
    [ANY_POLICY, true],
    ...[...pods].map(([uid, own]) => [podItem(uid), own] as const),
    ...policies,
  ]);
}

export const memberItem = (set: string, element: string): string => `${set} ${element}`;

export interface ReadPolicies {
  /** By pod uid. */
  readonly pods: ReadonlyMap<string, PodPolicies>;
  readonly policies: ReadonlyMap<string, readonly AllowRule[]>;
}

/** The inverse of `ruleItems`. */
export function readPolicies(items: ReadonlyMap<string, PolicyItem>): ReadPolicies {
  const [pods, policies] = [new Map<string, PodPolicies>(), new Map<string, readonly AllowRule[]>()];
  for (const [key, item] of items) {
    if (item === true) continue;
    if (isPassages(item)) policies.set(key, item);
    else pods.set(key.slice(podItem('').length), item);
  }
  return { pods, policies };
}

const isPassages = (item: PodPolicies | readonly AllowRule[]): item is readonly AllowRule[] => Array.isArray(item);

/** Returns undefined if the key is not that of a set member. */
export function readMember(key: string): { readonly set: string; readonly element: string } | undefined {
  const space = key.indexOf(' ');
  return /^(?:pods|ends)_/.test(key) ? { set: key.slice(0, space), element: key.slice(space + 1) } : undefined;
}

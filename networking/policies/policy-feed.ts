/**
 * What one node is told of network policies: those of its own pods, and who may pass by them. It is flat, so that a pod that comes or goes anywhere is one item at the nodes that
 * need it. Where a cluster has no policies there is nothing in it.
 */
import type { NodeRules, PodPolicies } from './node-rules.js';
import type { Passage } from './passages.js';
import type { FeedName } from '../../schemas/messages/node-link-feeds.js';

/** By its key: `on`, `pod UID`, `in/namespace/policy` or `out/…`, and `SET ELEMENT`. */
export type PolicyItem = true | PodPolicies | readonly Passage[];

export const policyFeed: FeedName<PolicyItem> = { name: 'policies' };

/** There while the cluster has any policy: then each pod of the node has an item, too. */
export const ANY_POLICY = 'on';

export const podItem = (uid: string): string => `pod ${uid}`;

/** Members of sets apart. */
export function ruleItems({ pods, policies }: NodeRules): ReadonlyMap<string, PolicyItem> {
  return new Map<string, PolicyItem>([
    [ANY_POLICY, true],
    ...[...pods].map(([uid, own]) => [podItem(uid), own] as const),
    ...policies,
  ]);
}

export const memberItem = (set: string, element: string): string => `${set} ${element}`;

export interface ReadPolicies {
  /** By uid. */
  readonly pods: ReadonlyMap<string, PodPolicies>;
  readonly policies: ReadonlyMap<string, readonly Passage[]>;
}

/** What `ruleItems` was made of. */
export function readPolicies(items: ReadonlyMap<string, PolicyItem>): ReadPolicies {
  const [pods, policies] = [new Map<string, PodPolicies>(), new Map<string, readonly Passage[]>()];
  for (const [key, item] of items) {
    if (item === true) continue;
    if (isPassages(item)) policies.set(key, item);
    else pods.set(key.slice(podItem('').length), item);
  }
  return { pods, policies };
}

const isPassages = (item: PodPolicies | readonly Passage[]): item is readonly Passage[] => Array.isArray(item);

/** Undefined for an item that is no member of a set. */
export function readMember(key: string): { readonly set: string; readonly element: string } | undefined {
  const space = key.indexOf(' ');
  return /^(?:pods|ends)_/.test(key) ? { set: key.slice(0, space), element: key.slice(space + 1) } : undefined;
}

/**
 * Computes the policy data that Troupe sends to a node for generated NetworkPolicies. One kernel represents the nodes
 * of all pods.
 */
import type { HeldAddress } from '../../../node-agent/network/policies/policy-rules.js';
import { memberItem, type PolicyItem, ruleItems } from '../../../networking/policies/policy-feed.js';
import { membersOf, nodeRules } from '../../../networking/policies/node-rules.js';
import { compilePolicy } from '../../../networking/policies/compile-policy.js';
import { setName } from '../../../networking/policies/set-name.js';
import type { PolicyCluster } from '../../reference/model/policy-cluster.js';

export interface ProductPolicies {
  readonly items: readonly (readonly [key: string, item: PolicyItem])[];
  readonly held: readonly HeldAddress[];
}

export function productPolicies({ pods, policies, namespaces }: PolicyCluster): ProductPolicies {
  const compiled = policies.map(
    (one) => [`${one.metadata.namespace}/${one.metadata.name}`, compilePolicy(one, setName)] as const,
  );
  const rules = nodeRules(pods, new Map(compiled));
  const members = [...rules.sets].flatMap(([name, set]) =>
    [...membersOf(set, pods, namespaces)].map((element) => [memberItem(name, element), true] as const),
  );
  return { items: [...ruleItems(rules), ...members], held: pods.map(({ uid, address }) => ({ uid, address })) };
}

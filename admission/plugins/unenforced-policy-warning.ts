/**
 * Warns when a NetworkPolicy is created while some nodes do not enforce policies. Without a warning, an ignored policy
 * would look like one that works.
 */
import type { KubeObject } from '../../schemas/meta/object.js';
import { enforcesPolicies } from '../../networking/policies/enforcement.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

const POLICY = 'networkpolicies.networking.k8s.io';
const NAMES_MAX = 3;

export const unenforcedPolicyWarning = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'StoredOnly',
  handles: ({ definition: { type }, operation, subresource }) =>
    operation === 'CREATE' && subresource === '' && type === POLICY,
  change({ warnings }) {
    return andThen(known.all('nodes'), (nodes) => {
      const without = nodes.filter((node) => !enforcesPolicies(node));
      if (without.length > 0)
        warnings.push(`network policies are not enforced on ${namesOf(without)} (docs/guides/network-policies.md)`);
      return undefined;
    });
  },
});

function namesOf(nodes: readonly KubeObject[]): string {
  const names = nodes.slice(0, NAMES_MAX).map(({ metadata }) => metadata.name);
  const rest = nodes.length - names.length;
  return `${nodes.length === 1 ? 'node' : 'nodes'} ${names.join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
}

/**
 * Warns when a NetworkPolicy is created while some nodes do not enforce policies. Without a warning, an ignored policy
 * would look like one that works.
 */
import { delegatesPolicies, enforcesPolicies } from '../../networking/policies/enforcement.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { namesOfNodes } from './node-names.js';

const POLICY = 'networkpolicies.networking.k8s.io';

export const unenforcedPolicyWarning = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'StoredOnly',
  handles: ({ definition: { type }, operation, subresource }) =>
    operation === 'CREATE' && subresource === '' && type === POLICY,
  change({ warnings }) {
    return andThen(known.all('nodes'), (nodes) => {
      const without = nodes.filter((node) => !enforcesPolicies(node) && !delegatesPolicies(node));
      if (without.length > 0)
        warnings.push(
          `network policies are not enforced on ${namesOfNodes(without)} (docs/guides/services.md#network-policies)`,
        );
      const delegating = nodes.filter(delegatesPolicies);
      if (delegating.length > 0)
        warnings.push(
          `network policies are enforced on ${namesOfNodes(delegating)} only if the CNI plug-in does that (docs/install/runtimes.md#cni-plug-ins)`,
        );
      return undefined;
    });
  },
});

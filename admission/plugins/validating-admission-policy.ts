/** ValidatingAdmissionPolicy: checks rules that administrators write as CEL expressions. */
import { validatingAdmissionPolicyBinding } from '../../schemas/kinds/admission/admission-policy-binding.js';
import { validatingAdmissionPolicy as policyKind } from '../../schemas/kinds/admission/validating-admission-policy.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { BoundPolicies } from '../policies/bound-policies.js';
import type { StaticManifests } from '../admission-objects.js';
import type { PolicyDependencies } from '../policies/invocations.js';
import type { ValidatingBinding } from '../policies/validate.js';
import type { ValidatingPolicy } from '../policies/validating-policy.js';

export function validatingAdmissionPolicy(
  caches: ResourceCaches,
  deps: PolicyDependencies,
  manifests?: StaticManifests,
): AdmissionPlugin {
  const types = { policies: policyKind.type, bindings: validatingAdmissionPolicyBinding.type };
  const policies = new BoundPolicies<ValidatingPolicy, ValidatingBinding>(caches, deps.kinds, types, manifests);
  return {
    name: 'ValidatingAdmissionPolicy',
    isExternal: true,
    handles: (write) => policies.mayMatch(write),
    ignoresUpdate: (update) => policies.ignores(update),
    onChange: (listener) => policies.onChange(listener),
    async check(request) {
      const all = await policies.all(request);
      if (all.length === 0) return;
      const { validate } = await import('../policies/validate.js');
      await validate(request, all, deps);
    },
  };
}

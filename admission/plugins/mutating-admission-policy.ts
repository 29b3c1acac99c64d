/** MutatingAdmissionPolicy: applies mutations that administrators write as CEL expressions. */
import { mutatingAdmissionPolicyBinding } from '../../schemas/kinds/admission/admission-policy-binding.js';
import { mutatingAdmissionPolicy as policyKind } from '../../schemas/kinds/admission/mutating-admission-policy.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { AdmissionPlugin, WriteOptions } from '../../runtime/writes/admission-plugin.js';
import { type Binding, BoundPolicies } from '../policies/bound-policies.js';
import type { StaticManifests } from '../admission-objects.js';
import type { PolicyDependencies } from '../policies/invocations.js';
import type { MutatingPolicy } from '../policies/mutating-policy.js';
import { withIdentityOf, withoutIdentity } from '../webhooks/new-identity.js';
import { ReinvocationTracker } from '../webhooks/reinvocation-tracker.js';

export function mutatingAdmissionPolicy(
  caches: ResourceCaches,
  deps: PolicyDependencies,
  manifests?: StaticManifests,
): AdmissionPlugin {
  const types = { policies: policyKind.type, bindings: mutatingAdmissionPolicyBinding.type };
  const policies = new BoundPolicies<MutatingPolicy, Binding>(caches, deps.kinds, types, manifests);
  /** Keyed by the write's options, which are the same object in both rounds. */
  const firstRounds = new WeakMap<WriteOptions, ReinvocationTracker>();
  return {
    name: 'MutatingAdmissionPolicy',
    isExternal: true,
    handles: (write) => write.operation !== 'DELETE' && policies.mayMatch(write),
    ignoresUpdate: (update) => policies.ignores(update),
    onChange: (listener) => policies.onChange(listener),
    async change(request, round) {
      const { object, options, operation, subresource } = request;
      const all = await policies.all(request);
      if (!object || all.length === 0) return undefined;
      const calls = (round === 2 && firstRounds.get(options)) || new ReinvocationTracker();
      if (round === 1) firstRounds.set(options, calls);
      const isNew = operation === 'CREATE' && subresource === '';
      const shown = isNew ? withoutIdentity(object) : object;
      const { mutate } = await import('../policies/mutate.js');
      const changed = await mutate({ ...request, object: shown }, all, deps, { calls, round });
      if (changed === shown) return undefined;
      return isNew ? withIdentityOf(object, changed) : changed;
    },
  };
}

/** Applies all MutatingAdmissionPolicies to one write. Loaded when a policy first matches. */
import { StatusError } from '../../schemas/errors.js';
import { type KubeObject, keyOfObject } from '../../schemas/meta/object.js';
import { isConditionFailure } from '../matching/match-conditions.js';
import { convertToVersion } from '../matching/convert-to-version.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { evaluateWithAuthorizer } from '../matching/cel-authorizer.js';
import type { ReinvocationTracker } from '../webhooks/reinvocation-tracker.js';
import { nameAndNamespaceOf } from '../matching/write-names.js';
import type { Binding, BoundPolicy } from './bound-policies.js';
import { buildCelVariables } from '../matching/cel-variables.js';
import { type Invocation, containPolicy, invocationsOf, type PolicyDependencies } from './invocations.js';
import { matchesConditions, applyMutations, type MutatingPolicy } from './mutating-policy.js';
import { formOf } from './object-form.js';

interface Failure {
  readonly policy: KubeObject;
  readonly binding?: KubeObject;
  readonly message: string;
  /** Absent for a misconfigured policy, which is reported as Forbidden. */
  readonly reason?: string;
}

/**
 * Returns the request's own object if nothing changes. Throws a StatusError for the first failure that its policy does
 * not ignore.
 */
export async function mutate(
  request: AdmissionRequest & { readonly object: KubeObject },
  all: readonly BoundPolicy<MutatingPolicy, Binding>[],
  deps: PolicyDependencies,
  { calls, round }: { readonly calls: ReinvocationTracker; readonly round: 1 | 2 },
): Promise<KubeObject> {
  const { invocations, misconfigurations } = await invocationsOf(request, all, deps);
  const failures: Failure[] = [...misconfigurations];
  let { object } = request;
  if (round === 2) calls.begin(object);
  for (const invocation of invocations) {
    const { policy, binding } = invocation;
    const id = idOf(invocation);
    if (round === 2 && !calls.isDue(id)) continue;
    const next = await containPolicy(deps, request, policy, () =>
      applyInvocation({ ...request, object }, invocation, deps, (message) => {
        if (policy.spec.failurePolicy !== 'Ignore') failures.push({ policy, binding, message, reason: 'Invalid' });
      }),
    );
    if (!next) continue;
    if (next !== object) calls.changed();
    if (policy.spec.reinvocationPolicy === 'IfNeeded') calls.called(id);
    object = next;
  }
  calls.finish(object);
  if (failures.length > 0) throw denial(request, failures);
  return object;
}

const idOf = ({ policy, binding, params }: Invocation<MutatingPolicy, Binding>): string =>
  [policy, binding, params].map((object) => object && keyOfObject(object)).join(' ');

/** Returns undefined if the policy's match conditions are not met or fail. */
async function applyInvocation(
  request: AdmissionRequest & { readonly object: KubeObject },
  { policy, version, params }: Invocation<MutatingPolicy, Binding>,
  deps: PolicyDependencies,
  onFailure: (message: string) => void,
): Promise<KubeObject | undefined> {
  const { subresource, object } = request;
  const facts = { ...(await buildCelVariables(request, version, deps)), params };
  try {
    if (!(await evaluateWithAuthorizer(() => matchesConditions(policy, facts)))) return undefined;
  } catch (error) {
    if (!isConditionFailure(error)) throw error;
    onFailure(error.message);
    return undefined;
  }
  const shown = convertToVersion(version, object, request);
  const form = formOf(version, subresource);
  const { result, failures } = await evaluateWithAuthorizer(() => applyMutations(policy, shown, facts, form));
  for (const failure of failures) onFailure(failure);
  return result === shown ? object : convertToVersion(request.definition, result, { ...request, definition: version });
}

function denial({ definition, ...request }: AdmissionRequest, failures: readonly Failure[]): StatusError {
  const causes = failures.map(({ policy, binding, message }) => {
    const { name } = policy.metadata;
    const subjectText = binding
      ? `policy '${name}' with binding '${binding.metadata.name}'`
      : `policy ${JSON.stringify(name)}`;
    return { message: `${subjectText} denied request: ${message}` };
  });
  const { group, plural: kind } = definition;
  const name =
    nameAndNamespaceOf({ definition, ...request }).name || request.object?.metadata?.generateName || 'Unknown';
  const details = { name, ...(group && { group }), kind, causes };
  return new StatusError(403, failures[0]!.reason ?? 'Forbidden', causes[0]!.message, details);
}

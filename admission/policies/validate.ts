/** Evaluates all ValidatingAdmissionPolicies for one write. Loaded when a policy first matches. */
import type { IValidatingAdmissionPolicyBindingSpec } from '../../schemas/api/admissionregistration-v1.js';
import { ForbiddenError, StatusError } from '../../schemas/errors.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { nameAndNamespaceOf } from '../matching/write-names.js';
import type { BoundPolicy } from './bound-policies.js';
import { buildCelVariables } from '../matching/cel-variables.js';
import { containPolicy, invocationsOf, type PolicyDependencies } from './invocations.js';
import { type ValidatingPolicy, type Violation, violationsOf } from './validating-policy.js';

export type ValidatingBinding = KubeObject & { readonly spec: IValidatingAdmissionPolicyBindingSpec };

const FAILURE = 'validation.policy.admission.k8s.io/validation_failure';

const CODES: Readonly<Record<string, number>> = { Forbidden: 403, Invalid: 422, RequestEntityTooLarge: 413 };

/**
 * Throws a StatusError for the first misconfiguration, or else the first violation whose binding has the Deny action.
 */
export async function validate(
  request: AdmissionRequest,
  all: readonly BoundPolicy<ValidatingPolicy, ValidatingBinding>[],
  deps: PolicyDependencies,
): Promise<void> {
  const { invocations, misconfigurations } = await invocationsOf(request, all, deps);
  const rejections = misconfigurations.map(({ policy, binding, message }) =>
    denial(request, policy, binding, { message }),
  );
  for (const { policy, binding, version, params } of invocations) {
    const facts = { ...(await buildCelVariables(request, version, deps)), params };
    const actions: readonly string[] = binding.spec.validationActions ?? [];
    const { annotate } = request.originator;
    const addAnnotation =
      annotate && ((key: string, value: string) => annotate(`${policy.metadata.name}/${key}`, value));
    const evaluate = () => violationsOf(policy, facts, deps.turn, addAnnotation);
    for (const violation of await containPolicy(deps, request, policy, evaluate)) {
      if (actions.includes('Audit')) annotate?.(FAILURE, failureText(policy, binding, violation));
      if (actions.includes('Deny')) rejections.push(denial(request, policy, binding, violation));
      if (actions.includes('Warn')) request.warnings.push(warning(policy, binding, violation));
    }
  }
  if (rejections[0]) throw rejections[0];
}

/** The audit annotation. As in Kubernetes, only the first failure is recorded. */
const failureText = (policy: KubeObject, binding: ValidatingBinding, { message, index = 0 }: Violation): string =>
  JSON.stringify([
    {
      message,
      policy: policy.metadata.name,
      binding: binding.metadata.name,
      expressionIndex: index,
      validationActions: binding.spec.validationActions,
    },
  ]);

const warning = (policy: KubeObject, binding: KubeObject, { message }: Violation): string =>
  `Validation failed for ValidatingAdmissionPolicy '${policy.metadata.name}' with binding '${binding.metadata.name}': ${message}`;

function denial(
  request: AdmissionRequest,
  policy: KubeObject,
  binding: KubeObject | undefined,
  { reason = 'Invalid', message }: Violation,
): StatusError {
  const through = binding ? ` with binding '${binding.metadata.name}'` : '';
  const problem = `ValidatingAdmissionPolicy '${policy.metadata.name}'${through} denied request: ${message}`;
  const { group, plural: resource } = request.definition;
  const name = nameAndNamespaceOf(request).name || request.object?.metadata?.generateName || 'Unknown';
  const forbidden = new ForbiddenError({ group, resource, name }, problem);
  const causes = [{ message: problem }];
  return new StatusError(CODES[reason] ?? 422, reason, forbidden.message, { ...forbidden.details, causes });
}

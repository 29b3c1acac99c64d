/** admissionregistration.k8s.io/v1 MutatingAdmissionPolicy. */
import type { IMutatingAdmissionPolicySpec, IMutation } from '../../api/admissionregistration-v1.js';
import type { FieldError } from '../../errors.js';
import { invalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import {
  checkConditionsAndVariables,
  checkConstraints,
  defaultPolicy,
  paramKindCell,
  policyBasics,
} from './admission-policy.js';
import { checkMutatingOperations, REINVOCATION_POLICIES } from './admission-rules.js';
import { checkCompiled } from './admission-expression.js';
import { compileMutation } from './mutation-expression.js';
import type { PolicyVariables } from './policy-variables.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { checkEnum, type Errors } from '../pod/pod-field-rules.js';
import { type Path, SPEC } from '../pod/pod-path.js';
import { rejectStaticName } from './static-names.js';

type Policy = KubeObject & { spec?: IMutatingAdmissionPolicySpec };

const RULES = { namespaced: false, nameRule: dns1123Subdomain, anyFinalizer: true };
const PATCH_TYPES: readonly string[] = ['ApplyConfiguration', 'JSONPatch'];

function checkMutation(errors: Errors, path: Path, mutation: IMutation, variables: PolicyVariables): void {
  const { patchType } = mutation;
  checkEnum(errors, path, 'patchType', patchType, PATCH_TYPES);
  if (!PATCH_TYPES.includes(patchType)) return;
  const [wanted, other] =
    patchType === 'JSONPatch'
      ? (['jsonPatch', 'applyConfiguration'] as const)
      : (['applyConfiguration', 'jsonPatch'] as const);
  const patch = mutation[wanted];
  const text = patch?.expression?.trim();
  const at = path.child(wanted).child('expression');
  if (text) checkCompiled(errors, at, text, compileMutation(mutation, variables));
  else if (patch) errors.push(required(at));
  else errors.push(required(path.child(wanted), `must be specified when patchType is ${patchType}`));
  if (mutation[other]) {
    errors.push(invalid(path.child(other), `{${other}}`, `must not be specified when patchType is ${patchType}`));
  }
}

function validate({ metadata, spec = {} }: Policy): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkConstraints(errors, spec);
  checkMutatingOperations(errors, SPEC.child('matchConstraints'), spec.matchConstraints);
  const variables = checkConditionsAndVariables(errors, spec);
  const { mutations = [] } = spec;
  const path = SPEC.child('mutations');
  if (mutations.length === 0) errors.push(required(path, 'mutations must contain at least one item'));
  mutations.forEach((mutation, i) => {
    checkMutation(errors, path.index(i), mutation, variables);
  });
  checkEnum(errors, SPEC, 'reinvocationPolicy', spec.reinvocationPolicy, REINVOCATION_POLICIES);
  return errors;
}

export const mutatingAdmissionPolicy = defineKind<Policy>({
  ...policyBasics,
  kind: 'MutatingAdmissionPolicy',
  plural: 'mutatingadmissionpolicies',
  schema: 'io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicy',
  applyDefaults: defaultPolicy,
  validateCreate: rejectStaticName,
  validate,
  columns: [
    NAME_COLUMN,
    column('Mutations', 'Number of mutations in the policy.', 'integer'),
    column('ParamKind', 'The kind of objects that parameterize the policy.'),
    AGE_COLUMN,
  ],
  cells: (policy: Policy, nowMs) => [
    policy.metadata.name,
    policy.spec?.mutations?.length ?? 0,
    paramKindCell(policy.spec ?? {}),
    ageCell(policy, nowMs),
  ],
});

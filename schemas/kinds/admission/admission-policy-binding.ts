/** admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding and MutatingAdmissionPolicyBinding. */
import type { IParamRef, IValidatingAdmissionPolicyBindingSpec } from '../../api/admissionregistration-v1.js';
import type { FieldError } from '../../errors.js';
import { duplicate, forbidden, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { selectorText, validateLabelSelector } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain, pathSegment } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { policyBasics } from './admission-policy.js';
import { checkMatchResources, checkMutatingOperations, defaultMatchResources } from './admission-rules.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { checkEnum, type Errors } from '../pod/pod-field-rules.js';
import { type Path, SPEC } from '../pod/pod-path.js';
import { rejectStaticName } from './static-names.js';

type Binding = KubeObject & { spec?: Partial<IValidatingAdmissionPolicyBindingSpec> };

const RULES = { namespaced: false, nameRule: dns1123Subdomain, anyFinalizer: true };
const NOT_FOUND_ACTIONS: readonly string[] = ['Deny', 'Allow'];
const ACTIONS: readonly string[] = ['Audit', 'Deny', 'Warn'];
const EXCLUSIVE = 'name and selector are mutually exclusive';
const DENY_AND_WARN =
  'must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)';

function checkParamRef(errors: Errors, path: Path, ref: IParamRef): void {
  const { name, selector } = ref;
  if (name) pushInvalid(errors, path.child('name'), name, pathSegment(name));
  if (name && selector) errors.push(forbidden(path.child('name'), EXCLUSIVE));
  errors.push(...validateLabelSelector(selector as never, String(path.child('selector'))));
  if (name && selector) errors.push(forbidden(path.child('selector'), EXCLUSIVE));
  if (!name && !selector) errors.push(required(path, 'one of name or selector must be specified'));
  checkEnum(errors, path, 'parameterNotFoundAction', ref.parameterNotFoundAction, NOT_FOUND_ACTIONS);
}

function validateBinding({ metadata, spec = {} }: Binding): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { policyName, paramRef, matchResources } = spec;
  if (!policyName) errors.push(required(SPEC.child('policyName')));
  else pushInvalid(errors, SPEC.child('policyName'), policyName, dns1123Subdomain(policyName));
  if (paramRef) checkParamRef(errors, SPEC.child('paramRef'), paramRef);
  if (matchResources) checkMatchResources(errors, SPEC.child('matchResources'), matchResources);
  return errors;
}

function checkActions(errors: Errors, path: Path, actions: readonly string[] = []): void {
  actions.forEach((action, i) => {
    if (!ACTIONS.includes(action)) errors.push(notSupported(path.index(i), action, ACTIONS));
    if (actions.indexOf(action) < i) errors.push(duplicate(path.index(i), action));
  });
  if (actions.includes('Deny') && actions.includes('Warn')) errors.push(invalid(path, actions, DENY_AND_WARN));
  if (actions.length === 0) errors.push(required(path, 'at least one validation action is required'));
}

function paramCell({ paramRef }: Partial<IValidatingAdmissionPolicyBindingSpec>): string {
  if (!paramRef) return '<unset>';
  // Whether the parameter resource is namespaced is not known here.
  if (paramRef.name) return `${paramRef.namespace || '*'}/${paramRef.name}`;
  return selectorText(paramRef.selector as never) || '<unset>';
}

const shared = {
  ...policyBasics,
  applyDefaults({ spec }: Binding) {
    defaultMatchResources(spec?.matchResources);
  },
  columns: [
    NAME_COLUMN,
    column('PolicyName', 'The policy that this binding applies.'),
    column('ParamRef', 'The object that provides the policy parameters.'),
    AGE_COLUMN,
  ],
  cells: (binding: Binding, nowMs: number) => [
    binding.metadata.name,
    binding.spec?.policyName ?? '',
    paramCell(binding.spec ?? {}),
    ageCell(binding, nowMs),
  ],
};

export const validatingAdmissionPolicyBinding = defineKind<Binding>({
  ...shared,
  kind: 'ValidatingAdmissionPolicyBinding',
  plural: 'validatingadmissionpolicybindings',
  schema: 'io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBinding',
  validateCreate: rejectStaticName,
  validate(binding: Binding) {
    const errors = validateBinding(binding);
    checkActions(errors, SPEC.child('validationActions'), binding.spec?.validationActions);
    return errors;
  },
});

export const mutatingAdmissionPolicyBinding = defineKind<Binding>({
  ...shared,
  kind: 'MutatingAdmissionPolicyBinding',
  plural: 'mutatingadmissionpolicybindings',
  schema: 'io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBinding',
  validateCreate: rejectStaticName,
  validate(binding: Binding) {
    const errors = validateBinding(binding);
    checkMutatingOperations(errors, SPEC.child('matchResources'), binding.spec?.matchResources);
    return errors;
  },
});

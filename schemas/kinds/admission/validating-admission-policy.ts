/** admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy. */
import type {
  IAuditAnnotation,
  IValidatingAdmissionPolicySpec,
  IValidatingAdmissionPolicyStatus,
  IValidation,
} from '../../api/admissionregistration-v1.js';
import { BOOL, NULL, STRING } from '../../cel/types/type.js';
import type { FieldError } from '../../errors.js';
import { validateConditions } from '../../meta/condition-validation.js';
import { duplicate, invalid, pushInvalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain, qualifiedName } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import {
  checkConditionsAndVariables,
  checkConstraints,
  checkRequiredExpression,
  defaultPolicy,
  paramKindCell,
  policyBasics,
} from './admission-policy.js';
import { checkCompiled, compileTyped } from './admission-expression.js';
import { type PolicyVariables, withoutAuthorizer } from './policy-variables.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { checkOneOf, checkRequired, type Errors } from '../pod/pod-field-rules.js';
import { type Path, SPEC, STATUS } from '../pod/pod-path.js';
import { rejectStaticName } from './static-names.js';

type Policy = KubeObject & { spec?: IValidatingAdmissionPolicySpec; status?: IValidatingAdmissionPolicyStatus };

const RULES = { namespaced: false, nameRule: dns1123Subdomain, anyFinalizer: true };
const REASONS: readonly string[] = ['Forbidden', 'Invalid', 'RequestEntityTooLarge'];
const ANNOTATIONS_MAX = 20;
const EXPRESSION_BYTES_MAX = 5 * 1024;
const EMPTY = 'must be non-empty if specified';
const NO_RULES = 'validations or auditAnnotations must contain at least one item';

function checkValidation(errors: Errors, path: Path, validation: IValidation, { known }: PolicyVariables): void {
  const { expression, message = '', messageExpression = '', reason } = validation;
  checkRequiredExpression(errors, path.child('expression'), expression, () => compileTyped(expression, known, [BOOL]));
  const atMessage = path.child('messageExpression');
  if (messageExpression?.trim()) {
    const compiled = compileTyped(messageExpression, withoutAuthorizer(known), [STRING]);
    checkCompiled(errors, atMessage, messageExpression, compiled);
  } else if (messageExpression) errors.push(invalid(atMessage, messageExpression, EMPTY));
  if (message && !message.trim()) errors.push(invalid(path.child('message'), message, EMPTY));
  else if (/[\n\r]/.test(message.trim())) {
    errors.push(invalid(path.child('message'), message, 'must not contain line breaks'));
  }
  checkOneOf(errors, path, 'reason', reason, REASONS);
}

function checkAnnotation(
  errors: Errors,
  path: Path,
  annotation: Partial<IAuditAnnotation>,
  policy: string,
  { known }: PolicyVariables,
): void {
  const { key = '', valueExpression = '' } = annotation;
  // The annotation's full key is prefixed with the policy's name.
  const name = `${policy}/${key}`;
  if (policy) pushInvalid(errors, path.child('key'), name, qualifiedName(name));
  else errors.push(invalid(path.child('key'), key, 'requires metadata.name be non-empty'));
  const at = path.child('valueExpression');
  const text = valueExpression.trim();
  if (text === '') errors.push(required(at, 'valueExpression is not specified'));
  else if (Buffer.byteLength(text) > EXPRESSION_BYTES_MAX) {
    errors.push(required(at, `must not exceed ${EXPRESSION_BYTES_MAX} bytes in length`));
  } else checkCompiled(errors, at, valueExpression, compileTyped(text, known, [STRING, NULL]));
}

function checkAnnotations(
  errors: Errors,
  annotations: readonly IAuditAnnotation[],
  policy: string,
  variables: PolicyVariables,
): void {
  const path = SPEC.child('auditAnnotations');
  if (annotations.length > ANNOTATIONS_MAX) {
    errors.push(invalid(path, annotations, `must not have more than ${ANNOTATIONS_MAX} auditAnnotations`));
  }
  const seen = new Set<string>();
  annotations.forEach((annotation, i) => {
    checkAnnotation(errors, path.index(i), annotation, policy, variables);
    if (seen.has(annotation.key)) errors.push(duplicate(path.index(i).child('key'), annotation.key));
    seen.add(annotation.key);
  });
}

function validate({ metadata, spec = {} }: Policy): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkConstraints(errors, spec);
  const variables = checkConditionsAndVariables(errors, spec);
  const { validations = [], auditAnnotations = [] } = spec;
  if (validations.length === 0 && auditAnnotations.length === 0) {
    errors.push(required(SPEC.child('validations'), NO_RULES));
    errors.push(required(SPEC.child('auditAnnotations'), NO_RULES));
  }
  validations.forEach((validation, i) => {
    checkValidation(errors, SPEC.child('validations').index(i), validation, variables);
  });
  checkAnnotations(errors, auditAnnotations, metadata.name ?? '', variables);
  return errors;
}

function validateStatusUpdate({ status = {} }: Policy): FieldError[] {
  const errors: Errors = [];
  const warnings = STATUS.child('typeChecking').child('expressionWarnings');
  status.typeChecking?.expressionWarnings?.forEach((warning, i) => {
    checkRequired(errors, warnings.index(i), 'warning', warning.warning);
    checkRequired(errors, warnings.index(i), 'fieldRef', warning.fieldRef?.trim());
  });
  errors.push(...validateConditions(status.conditions, 'status.conditions'));
  return errors;
}

export const validatingAdmissionPolicy = defineKind<Policy>({
  ...policyBasics,
  kind: 'ValidatingAdmissionPolicy',
  plural: 'validatingadmissionpolicies',
  subresources: [{ name: 'status', kind: 'ValidatingAdmissionPolicy', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicy',
  applyDefaults: defaultPolicy,
  prepareForCreate(policy: Policy) {
    policy.status = {};
  },
  prepareForUpdate(next: Policy, previous: Policy) {
    next.status = previous.status;
  },
  prepareForStatusUpdate(next: Policy, previous: Policy) {
    next.spec = previous.spec;
    next.metadata = previous.metadata;
  },
  validateCreate: rejectStaticName,
  validate,
  validateStatusUpdate,
  columns: [
    NAME_COLUMN,
    column('Validations', 'Number of validations in the policy.', 'integer'),
    column('ParamKind', 'The kind of objects that parameterize the policy.'),
    AGE_COLUMN,
  ],
  cells: (policy: Policy, nowMs) => [
    policy.metadata.name,
    policy.spec?.validations?.length ?? 0,
    paramKindCell(policy.spec ?? {}),
    ageCell(policy, nowMs),
  ],
});

/**
 * The authorization.k8s.io/v1 reviews, which query a user's permissions. They are never stored and have no table
 * format.
 */
import type {
  IResourceAttributes,
  ISelfSubjectAccessReviewSpec,
  ISelfSubjectRulesReviewSpec,
  ISubjectAccessReviewSpec,
} from '../../api/authorization-v1.js';
import type { FieldError } from '../../errors.js';
import { invalid, required } from '../../meta/field-errors.js';
import { CREATE_ONLY, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { METADATA, type Path, SPEC } from '../pod/pod-path.js';
import { validateLabelTerms, validateOperands } from '../../meta/label-selector.js';

interface Review<Spec> {
  readonly metadata?: Readonly<Record<string, unknown>>;
  readonly spec?: Partial<Spec>;
}

const RESOURCE = SPEC.child('resourceAttributes');
const OTHER = SPEC.child('nonResourceAttributes');

function checkSelector(errors: Errors, path: Path, selector: IResourceAttributes['fieldSelector']): void {
  if (!selector) return;
  const { rawSelector, requirements = [] } = selector;
  if (rawSelector && requirements.length > 0) {
    errors.push(invalid(path.child('rawSelector'), rawSelector, 'may not specified at the same time as requirements'));
  }
  if (rawSelector || requirements.length > 0) return;
  errors.push(
    required(path.child('requirements'), `when ${path} is specified, requirements or rawSelector is required`),
  );
}

function checkAttributes(errors: Errors, spec: Partial<ISelfSubjectAccessReviewSpec>): void {
  const { resourceAttributes: resource, nonResourceAttributes: other } = spec;
  if (resource && other) {
    errors.push(invalid(OTHER, other, 'cannot be specified in combination with resourceAttributes'));
  }
  if (!resource && !other) {
    const reason = 'exactly one of nonResourceAttributes or resourceAttributes must be specified';
    errors.push(invalid(RESOURCE, undefined, reason));
  }
}

function checkSelectors(errors: Errors, { resourceAttributes }: Partial<ISelfSubjectAccessReviewSpec>): void {
  checkSelector(errors, RESOURCE.child('fieldSelector'), resourceAttributes?.fieldSelector);
  checkSelector(errors, RESOURCE.child('labelSelector'), resourceAttributes?.labelSelector as never);
  // An unknown operator is allowed, because a newer client may send one.
  resourceAttributes?.fieldSelector?.requirements?.forEach((requirement, i) => {
    const path = `${RESOURCE}.fieldSelector.requirements[${i}]`;
    if (!requirement.key) errors.push(required(`${path}.key`, 'must be specified'));
    validateOperands(errors, requirement, path);
  });
  resourceAttributes?.labelSelector?.requirements?.forEach((requirement, i) => {
    const path = `${RESOURCE}.labelSelector.requirements[${i}]`;
    validateOperands(errors, requirement, path);
    validateLabelTerms(errors, requirement, path);
  });
}

/** A review must not have a name or other metadata. */
function checkMetadata(errors: Errors, metadata: Review<unknown>['metadata'] = {}, allowed = '', hint = ''): void {
  const given = Object.keys(metadata).filter((field) => field !== 'managedFields' && field !== allowed);
  if (given.length > 0) errors.push(invalid(METADATA, metadata, `must be empty${hint}`));
}

function checkSubject(errors: Errors, spec: Partial<ISubjectAccessReviewSpec>): void {
  checkAttributes(errors, spec);
  if (!spec.user && !spec.groups?.length) {
    errors.push(invalid(SPEC.child('user'), spec.user ?? '', 'at least one of user or group must be specified'));
  }
  checkSelectors(errors, spec);
}

function validateSelf({ metadata, spec = {} }: Review<ISelfSubjectAccessReviewSpec>): FieldError[] {
  const errors: Errors = [];
  checkAttributes(errors, spec);
  checkSelectors(errors, spec);
  checkMetadata(errors, metadata);
  return errors;
}

function validateSubject({ metadata, spec = {} }: Review<ISubjectAccessReviewSpec>): FieldError[] {
  const errors: Errors = [];
  checkSubject(errors, spec);
  checkMetadata(errors, metadata);
  return errors;
}

function validateLocal({ metadata, spec = {} }: Review<ISubjectAccessReviewSpec>): FieldError[] {
  const errors: Errors = [];
  checkSubject(errors, spec);
  checkMetadata(errors, metadata, 'namespace', ' except for namespace');
  const { resourceAttributes: resource, nonResourceAttributes: other } = spec;
  if (resource && resource.namespace !== metadata?.['namespace']) {
    errors.push(invalid(RESOURCE.child('namespace'), resource.namespace ?? '', 'must match metadata.namespace'));
  }
  if (other) errors.push(invalid(OTHER, other, 'disallowed on this kind of request'));
  return errors;
}

const shared = {
  group: 'authorization.k8s.io',
  version: 'v1',
  namespaced: false,
  stored: false,
  verbs: CREATE_ONLY,
  columns: [NAME_COLUMN],
  cells: () => [''],
};

export const localSubjectAccessReview = defineKind<Review<ISubjectAccessReviewSpec>>({
  ...shared,
  kind: 'LocalSubjectAccessReview',
  plural: 'localsubjectaccessreviews',
  namespaced: true,
  schema: 'io.k8s.api.authorization.v1.LocalSubjectAccessReview',
  validate: validateLocal,
});

export const selfSubjectAccessReview = defineKind<Review<ISelfSubjectAccessReviewSpec>>({
  ...shared,
  kind: 'SelfSubjectAccessReview',
  plural: 'selfsubjectaccessreviews',
  schema: 'io.k8s.api.authorization.v1.SelfSubjectAccessReview',
  validate: validateSelf,
});

export const selfSubjectRulesReview = defineKind<Review<ISelfSubjectRulesReviewSpec>>({
  ...shared,
  kind: 'SelfSubjectRulesReview',
  plural: 'selfsubjectrulesreviews',
  schema: 'io.k8s.api.authorization.v1.SelfSubjectRulesReview',
  validate: () => [],
});

export const subjectAccessReview = defineKind<Review<ISubjectAccessReviewSpec>>({
  ...shared,
  kind: 'SubjectAccessReview',
  plural: 'subjectaccessreviews',
  schema: 'io.k8s.api.authorization.v1.SubjectAccessReview',
  validate: validateSubject,
});

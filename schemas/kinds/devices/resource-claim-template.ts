/** resource.k8s.io/v1 ResourceClaimTemplate: a template from which each pod of a workload gets its own claim. */
import type { IResourceClaimTemplateSpec } from '../../api/resource-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { forbidden, IMMUTABLE, invalid } from '../../meta/field-errors.js';
import { validateLabels } from '../../meta/label-selector.js';
import { validateAnnotations, validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, defineKind, NAME_COLUMN } from '../define-kind.js';
import { checkDeviceClaim, defaultDeviceClaim } from './device-claim.js';
import { DEVICE_GROUP } from './device-rules.js';
import { SPEC } from '../pod/pod-path.js';

type ClaimTemplate = KubeObject & { spec?: Partial<IResourceClaimTemplateSpec> };

const RULES = { namespaced: true, nameRule: dns1123Subdomain };

function validate({ metadata, spec = {} }: ClaimTemplate): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { labels, annotations = {}, ...others } = spec.metadata ?? {};
  const path = SPEC.child('metadata');
  validateAnnotations(errors, annotations, String(path.child('annotations')));
  validateLabels(errors, labels, path.child('labels'));
  for (const field of Object.keys(others)) errors.push(forbidden(path.child(field), 'cannot be set'));
  checkDeviceClaim(errors, SPEC.child('spec').child('devices'), spec.spec?.devices);
  return errors;
}

export const resourceClaimTemplate = defineKind<ClaimTemplate>({
  group: DEVICE_GROUP,
  version: 'v1',
  kind: 'ResourceClaimTemplate',
  plural: 'resourceclaimtemplates',
  schema: 'io.k8s.api.resource.v1.ResourceClaimTemplate',
  applyDefaults({ spec }: ClaimTemplate) {
    defaultDeviceClaim(spec?.spec?.devices);
  },
  validate,
  validateUpdate(next: ClaimTemplate, previous: ClaimTemplate) {
    return deepEqual(next.spec, previous.spec) ? [] : [invalid(SPEC, next.spec, IMMUTABLE)];
  },
  columns: [NAME_COLUMN, AGE_COLUMN],
  cells: (template: ClaimTemplate, nowMs) => [template.metadata.name, ageCell(template, nowMs)],
});

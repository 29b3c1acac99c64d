/** ControllerRevisions (apps/v1): the current and past pod templates of a StatefulSet or DaemonSet. */
import type { IControllerRevision } from '../../api/apps-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { controllerOf, type KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { InputObject } from '../input.js';
import { NOT_NEGATIVE } from '../pod/pod-field-rules.js';

type ControllerRevisionInput = InputObject<IControllerRevision>;

const RULES = { namespaced: true, nameRule: dns1123Subdomain };

function validate({ metadata, revision }: ControllerRevisionInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  if (revision !== undefined && revision < 0) errors.push(invalid('revision', revision, NOT_NEGATIVE));
  return errors;
}

function validateCreate({ data }: ControllerRevisionInput): FieldError[] {
  if (data === undefined || data === null) return [required('data', 'data is mandatory')];
  if (typeof data === 'object' && !Array.isArray(data)) return [];
  return [required('data', 'data must be a valid JSON object')];
}

/** `statefulset.apps/web`. */
function ownerText(object: KubeObject): string {
  const owner = controllerOf(object);
  if (!owner) return '<none>';
  const [group, version] = owner.apiVersion.split('/');
  return `${`${owner.kind}${version ? `.${group}` : ''}`.toLowerCase()}/${owner.name}`;
}

export const controllerRevision = defineKind<ControllerRevisionInput>({
  group: 'apps',
  version: 'v1',
  kind: 'ControllerRevision',
  plural: 'controllerrevisions',
  schema: 'io.k8s.api.apps.v1.ControllerRevision',
  applyDefaults(object) {
    object.revision ??= 0;
  },
  validate,
  validateCreate,
  validateUpdate: (next, previous) =>
    deepEqual(next.data, previous.data) ? [] : [invalid('data', next.data, IMMUTABLE)],
  columns: [
    NAME_COLUMN,
    column('Controller', 'The workload that this is a revision of.'),
    column('Revision', 'The number of the revision.'),
    AGE_COLUMN,
  ],
  cells: (object, nowMs) => [object.metadata.name, ownerText(object), object.revision ?? 0, ageCell(object, nowMs)],
});

/** storage.k8s.io/v1 VolumeAttributesClass: volume parameters that can be changed while the volume is in use. */
import type { IVolumeAttributesClass } from '../../api/storage-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { forbidden, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { InputObject } from '../input.js';
import { checkParameters, checkProvisioner } from './provisioner-rules.js';

const RULES = { namespaced: false, nameRule: dns1123Subdomain };

function validate({ metadata, driverName, parameters }: InputObject<IVolumeAttributesClass>): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkProvisioner(errors, 'driverName', driverName);
  checkParameters(errors, parameters);
  if (Object.keys(parameters ?? {}).length === 0) {
    errors.push(required('parameters', 'must contain at least one key/value pair'));
  }
  return errors;
}

export const volumeAttributesClass = defineKind<InputObject<IVolumeAttributesClass>>({
  group: 'storage.k8s.io',
  version: 'v1',
  kind: 'VolumeAttributesClass',
  plural: 'volumeattributesclasses',
  shortNames: ['vac'],
  namespaced: false,
  schema: 'io.k8s.api.storage.v1.VolumeAttributesClass',
  validate,
  validateUpdate: (next, previous) =>
    (['driverName', 'parameters'] as const)
      .filter((field) => !deepEqual(next[field], previous[field]))
      .map((field) => forbidden(field, `updates to ${field} are forbidden.`)),
  columns: [NAME_COLUMN, column('DriverName', 'The driver that the class applies to.'), AGE_COLUMN],
  cells: (object, nowMs) => [object.metadata.name, object.driverName ?? '', ageCell(object, nowMs)],
});

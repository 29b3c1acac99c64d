/** resource.k8s.io/v1 DeviceClass: a named set of devices that claims can request. */
import type { IDeviceClassSpec } from '../../api/resource-v1.js';
import type { FieldError } from '../../errors.js';
import { invalid } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, defineKind, NAME_COLUMN } from '../define-kind.js';
import { CLAIM_ITEMS_MAX } from './device-claim.js';
import { checkDeviceConfig, checkList, checkSelectors, DEVICE_GROUP } from './device-rules.js';
import { SPEC } from '../pod/pod-path.js';
import { isExtendedResource } from '../resource-names.js';

type DeviceClass = KubeObject & { spec?: IDeviceClassSpec };

const RULES = { namespaced: false, nameRule: dns1123Subdomain };

function validate({ metadata, spec = {} }: DeviceClass): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { selectors, config, extendedResourceName: name } = spec;
  checkSelectors(errors, SPEC.child('selectors'), selectors);
  checkList(errors, SPEC.child('config'), config, CLAIM_ITEMS_MAX, (entry, at) => {
    checkDeviceConfig(errors, at, entry);
  });
  if (name !== undefined && !isExtendedResource(name)) {
    errors.push(invalid(SPEC.child('extendedResourceName'), name, 'must be a valid extended resource name'));
  }
  return errors;
}

export const deviceClass = defineKind<DeviceClass>({
  group: DEVICE_GROUP,
  version: 'v1',
  kind: 'DeviceClass',
  listKind: 'DeviceClassList',
  plural: 'deviceclasses',
  namespaced: false,
  schema: 'io.k8s.api.resource.v1.DeviceClass',
  hasGeneration: true,
  applyDefaults(object: DeviceClass) {
    object.spec ??= {};
  },
  validate,
  columns: [NAME_COLUMN, AGE_COLUMN],
  cells: (object: DeviceClass, nowMs) => [object.metadata.name, ageCell(object, nowMs)],
});

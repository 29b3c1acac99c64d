/** storage.k8s.io/v1 CSIStorageCapacity: the available capacity of a storage class for a set of nodes. */
import type { ICSIStorageCapacity } from '../../api/storage-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid, pushInvalid } from '../../meta/field-errors.js';
import { validateLabelSelector } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { milliOf } from '../../meta/quantity.js';
import { column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { nodeExpressionWarnings, nodeLabelDeprecation } from '../pod/node-label-warnings.js';
import type { InputObject } from '../input.js';
import { NOT_NEGATIVE } from '../pod/pod-field-rules.js';
import { Path } from '../pod/pod-path.js';
import { withObjectErrorsFirst } from '../update-order.js';

type CsiStorageCapacityInput = InputObject<ICSIStorageCapacity>;

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const TOPOLOGY = Path.of('nodeTopology');

function validate({ metadata, nodeTopology, storageClassName = '', capacity }: CsiStorageCapacityInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  errors.push(...validateLabelSelector(nodeTopology, 'nodeTopology'));
  pushInvalid(errors, 'storageClassName', storageClassName, dns1123Subdomain(storageClassName));
  if (capacity !== undefined && milliOf(capacity) < 0) errors.push(invalid('capacity', capacity, NOT_NEGATIVE));
  return errors;
}

const validateChange = (next: CsiStorageCapacityInput, previous: CsiStorageCapacityInput): FieldError[] =>
  (['nodeTopology', 'storageClassName'] as const)
    .filter((field) => !deepEqual(next[field], previous[field]))
    .map((field) => invalid(field, next[field], IMMUTABLE));

function warningsOf({ nodeTopology }: CsiStorageCapacityInput): string[] {
  if (!nodeTopology) return [];
  const labels = Object.keys(nodeTopology.matchLabels ?? {}).flatMap((key) => {
    const deprecation = nodeLabelDeprecation(key);
    return deprecation ? [`nodeTopology.matchLabels.${key}: ${deprecation}`] : [];
  });
  return [...nodeExpressionWarnings(TOPOLOGY, nodeTopology), ...labels];
}

export const csiStorageCapacity = defineKind<CsiStorageCapacityInput>({
  group: 'storage.k8s.io',
  version: 'v1',
  kind: 'CSIStorageCapacity',
  plural: 'csistoragecapacities',
  schema: 'io.k8s.api.storage.v1.CSIStorageCapacity',
  requiresResourceVersionOnUpdate: true,
  validate,
  validateUpdate: withObjectErrorsFirst(validate, validateChange),
  warningsOf,
  columns: [
    NAME_COLUMN,
    column('StorageClassName', 'The storage class that the capacity applies to.'),
    column('Capacity', 'The available capacity.'),
  ],
  cells: (object) => [object.metadata.name, object.storageClassName ?? '', object.capacity ?? '<unset>'],
});

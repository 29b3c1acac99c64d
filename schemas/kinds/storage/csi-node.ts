/** storage.k8s.io/v1 CSINode: the CSI drivers that are installed on a node. */
import type { ICSINode, ICSINodeDriver } from '../../api/storage-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { duplicate, IMMUTABLE, invalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { Input, InputObject } from '../input.js';
import { checkCsiDriverName } from '../pod/csi-driver-name.js';
import { AGE_COLUMN, ageCell, column, defineKind, keepMetadata, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { checkNotNegative, checkQualifiedName, type Errors } from '../pod/pod-field-rules.js';
import { type Path, SPEC } from '../pod/pod-path.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import { withObjectErrorsFirst } from '../update-order.js';

type CsiNodeInput = InputObject<ICSINode>;

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const DRIVERS = SPEC.child('drivers');
const NODE_ID_MAX = 256;

function checkKeys(errors: Errors, path: Path, keys: readonly string[]): void {
  keys.forEach((key, i) => {
    if (!key) errors.push(required(path));
    if (keys.indexOf(key) < i) errors.push(duplicate(path, key));
    checkQualifiedName(errors, () => path, key);
  });
}

function checkDriver(errors: Errors, path: Path, driver: Input<ICSINodeDriver>): void {
  const { nodeID = '', allocatable } = driver;
  const at = path.child('nodeID');
  checkCsiDriverName(errors, path.child('name'), driver.name);
  if (!nodeID) errors.push(required(at));
  if (nodeID.length > NODE_ID_MAX) errors.push(invalid(at, nodeID, `must be ${NODE_ID_MAX} characters or less`));
  checkNotNegative(errors, path.child('allocatable'), 'count', allocatable?.count);
}

const driversOf = ({ spec }: CsiNodeInput): readonly Input<ICSINodeDriver>[] => spec?.drivers ?? [];

function validate(object: CsiNodeInput): FieldError[] {
  const errors = validateObjectMeta(object.metadata, RULES);
  const names = new Set<string>();
  driversOf(object).forEach((driver, i) => {
    const path = DRIVERS.index(i);
    checkDriver(errors, path, driver);
    const { name = '' } = driver;
    if (names.has(name)) errors.push(duplicate(path.child('name'), name));
    names.add(name);
    checkKeys(errors, path, driver.topologyKeys ?? []);
  });
  return errors;
}

/** Drivers can be added and removed. Of an existing driver, only `allocatable` can change. */
function validateChange(next: CsiNodeInput, previous: CsiNodeInput): FieldError[] {
  return driversOf(previous).flatMap(({ allocatable: _before, ...before }) => {
    const now = driversOf(next).find(({ name }) => name === before.name);
    if (!now) return [];
    const { allocatable: _now, ...rest } = now;
    return deepEqual(rest, before) ? [] : [invalid(DRIVERS, rest, IMMUTABLE)];
  });
}

export const csiNode = defineKind<CsiNodeInput>({
  group: 'storage.k8s.io',
  version: 'v1',
  kind: 'CSINode',
  plural: 'csinodes',
  namespaced: false,
  schema: 'io.k8s.api.storage.v1.CSINode',
  subresources: [{ name: 'status', kind: 'CSINode', verbs: STATUS_VERBS }],
  requiresResourceVersionOnUpdate: true,
  // All fields of the status are alpha, so it is always empty.
  prepareForCreate(object) {
    object.status = {};
  },
  prepareForUpdate: STATUS_SUBRESOURCE_RULES.prepareForUpdate,
  prepareForStatusUpdate(next, previous) {
    Object.assign(next, { spec: previous.spec, status: previous.status });
    keepMetadata(next, previous);
  },
  validate,
  validateUpdate: withObjectErrorsFirst(validate, validateChange),
  columns: [NAME_COLUMN, column('Drivers', 'Number of drivers on the node.', 'integer'), AGE_COLUMN],
  cells: (object, nowMs) => [object.metadata.name, driversOf(object).length, ageCell(object, nowMs)],
});

/** Validation of a PersistentVolumeClaim's status. */
import type { FieldError } from '../../errors.js';
import { invalid, notSupported, pushInvalid } from '../../meta/field-errors.js';
import { qualifiedName } from '../../meta/names.js';
import { valueOf } from '../../meta/quantity.js';
import type { ClaimInput } from '../input.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { type Path, STATUS } from '../pod/pod-path.js';
import type { ResourceList } from '../pod/pod-resource-defaults.js';
import { isNativeResource } from '../resource-names.js';

/** The states of a volume expansion. */
const RESIZE_STATUSES: readonly string[] = [
  'ControllerResizeInProgress',
  'ControllerResizeInfeasible',
  'NodeResizeInProgress',
  'NodeResizeInfeasible',
  'NodeResizePending',
];

/** Storage is the only native resource that a claim can have. */
function checkKey(errors: Errors, path: Path, name: string): void {
  const messages = qualifiedName(name);
  if (messages.length > 0) pushInvalid(errors, path, name, messages);
  else if (isNativeResource(name) && name !== 'storage') errors.push(notSupported(path, name, ['storage']));
}

function checkAmounts(errors: Errors, path: Path, list: ResourceList | undefined): void {
  for (const name in list) {
    const value = valueOf(list[name]!);
    if (value < 0) errors.push(invalid(path.key(name), value, 'must be a valid resource quantity'));
  }
}

export function validateClaimStatus({ status = {} }: ClaimInput): FieldError[] {
  const errors: Errors = [];
  const { capacity, allocatedResources, allocatedResourceStatuses = {} } = status;
  checkAmounts(errors, STATUS.child('capacity'), capacity);
  const statusesAt = STATUS.child('allocatedResourceStatuses');
  for (const [name, resizeStatus] of Object.entries<string>(allocatedResourceStatuses)) {
    checkKey(errors, statusesAt, name);
    if (!RESIZE_STATUSES.includes(resizeStatus)) errors.push(notSupported(statusesAt, name, RESIZE_STATUSES));
  }
  const allocatedAt = STATUS.child('allocatedResources');
  for (const name in allocatedResources) checkKey(errors, allocatedAt, name);
  checkAmounts(errors, allocatedAt, allocatedResources);
  return errors;
}

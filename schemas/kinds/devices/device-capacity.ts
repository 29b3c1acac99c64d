/** Validates the capacities of devices that several claims can share, and the policies for requesting part of one. */
import type { ICapacityRequestPolicy, ICapacityRequestPolicyRange, IDeviceCapacity } from '../../api/resource-v1.js';
import { forbidden, invalid, required } from '../../meta/field-errors.js';
import { addQuantities, compareQuantities, nanosOfQuantity } from '../../meta/quantity.js';
import { checkList } from './device-rules.js';
import type { Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';

type Quantity = string | number;

const VALUES_MAX = 10;

const isAbove = (a: Quantity, b: Quantity) => compareQuantities(a, b) > 0;

function checkValues(errors: Errors, path: Path, values: readonly Quantity[], initial: Quantity, all: Quantity): void {
  values.forEach((value, i) => {
    if (i === 0 || !isAbove(values[i - 1] as Quantity, value)) return;
    errors.push(invalid(path.index(i), String(value), 'values must be sorted in ascending order'));
  });
  const check = (value: Quantity, at: Path) => {
    if (isAbove(value, all)) errors.push(invalid(at, String(value), `option is larger than capacity value: ${all}`));
  };
  checkList(errors, path, values, VALUES_MAX, check, (value) => String(Number(nanosOfQuantity(value)) / 1e9));
  if (values.some((value) => compareQuantities(value, initial) === 0)) return;
  errors.push(invalid(path, String(initial), 'default value is not valid according to the requestPolicy'));
}

function checkStep(errors: Errors, path: Path, value: Quantity, { min, step }: ICapacityRequestPolicyRange): void {
  if (step === undefined || (nanosOfQuantity(value) - nanosOfQuantity(min)) % nanosOfQuantity(step) === 0n) return;
  errors.push(invalid(path, String(value), `value is not a multiple of a given step (${step}) from (${min})`));
}

function checkRange(errors: Errors, path: Path, range: ICapacityRequestPolicyRange, initial: Quantity, all: Quantity) {
  const { min, max, step } = range;
  if (min === undefined) return void errors.push(required(path.child('min'), 'required when validRange is defined'));
  const refuse = (field: string, value: Quantity, reason: string) =>
    errors.push(invalid(path.child(field), String(value), reason));
  if (isAbove(min, all)) refuse('min', min, `min is larger than capacity value: ${all}`);
  if (isAbove(min, initial)) refuse('default', initial, `default is less than min: ${min}`);
  if (max !== undefined) {
    if (isAbove(min, max)) refuse('max', min, `min is larger than max: ${max}`);
    if (isAbove(max, all)) refuse('max', max, `max is larger than capacity value: ${all}`);
    if (isAbove(initial, max)) refuse('default', initial, `default is more than max: ${max}`);
  }
  if (step === undefined) return;
  if (nanosOfQuantity(step) <= 0n) return void refuse('step', step, 'must be greater than zero');
  const next = addQuantities(min, step);
  if (isAbove(next, all)) refuse('step', step, `one step ${next} is larger than capacity value: ${all}`);
  checkStep(errors, path.child('step'), initial, range);
  if (max !== undefined) checkStep(errors, path.child('step'), max, range);
}

function checkPolicy(errors: Errors, path: Path, policy: ICapacityRequestPolicy, all: Quantity): void {
  const { validValues = [], validRange, default: initial } = policy;
  if (validValues.length > 0 && validRange) {
    const reason =
      'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time';
    return void errors.push(forbidden(path, reason));
  }
  if (validValues.length === 0 && !validRange) return;
  const field = validRange ? 'validRange' : 'validValues';
  if (initial === undefined) errors.push(required(path.child('default'), `required when ${field} is defined`));
  else if (validRange) checkRange(errors, path.child(field), validRange, initial, all);
  else checkValues(errors, path.child(field), validValues, initial, all);
}

export function checkCapacity(errors: Errors, path: Path, capacity: Partial<IDeviceCapacity>, isShared: boolean): void {
  const { requestPolicy, value = 0 } = capacity;
  if (!requestPolicy) return;
  const at = path.child('requestPolicy');
  if (isShared) checkPolicy(errors, at, requestPolicy, value);
  else errors.push(forbidden(at, 'allowMultipleAllocations must be true'));
}

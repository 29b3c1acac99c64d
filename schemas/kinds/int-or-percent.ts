/** Validates values that are an integer or a percentage, such as a rollout's maxSurge. */
import { invalid, pushInvalid } from '../meta/field-errors.js';
import { percent } from '../meta/names.js';
import { type Errors, NOT_NEGATIVE } from './pod/pod-field-rules.js';
import type { Path } from './pod/pod-path.js';

type IntOrPercent = number | string;

export function checkIntOrPercent(errors: Errors, path: Path, value: IntOrPercent): void {
  if (typeof value === 'string') pushInvalid(errors, path, value, percent(value));
  else if (value < 0) errors.push(invalid(path, value, NOT_NEGATIVE));
}

/** Returns the integer, or the number before the `%`; 0 for a string that is not a percentage. */
export const amountOf = (value: IntOrPercent): number =>
  typeof value === 'number' ? value : percent(value).length === 0 ? Number(value.slice(0, -1)) : 0;

export function checkAtMost100Percent(errors: Errors, path: Path, value: IntOrPercent): void {
  if (typeof value === 'string' && amountOf(value) > 100 && percent(value).length === 0) {
    errors.push(invalid(path, value, 'must not be greater than 100%'));
  }
}

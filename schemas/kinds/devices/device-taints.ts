/** Matches device taints with DeviceTaintRules and tolerations. Pure. */
import type { IDeviceTaint, IDeviceTaintRuleSpec, IDeviceToleration } from '../../api/resource-v1.js';

export interface DeviceName {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
}

/** A rule without a selector selects no device, and one with an empty selector selects all. */
export const ruleSelects = ({ deviceSelector: selector }: IDeviceTaintRuleSpec, name: DeviceName): boolean =>
  selector !== undefined &&
  (selector.driver ?? name.driver) === name.driver &&
  (selector.pool ?? name.pool) === name.pool &&
  (selector.device ?? name.device) === name.device;

export function toleratesDeviceTaint(
  { effect, key, operator, value }: IDeviceToleration,
  taint: IDeviceTaint,
): boolean {
  if ((effect && effect !== taint.effect) || (key && key !== taint.key)) return false;
  return operator === 'Exists' || (value ?? '') === (taint.value ?? '');
}

/** Defaults and validation of a HorizontalPodAutoscaler's scaling behavior. */
import type {
  IHPAScalingPolicy,
  IHPAScalingRules,
  IHorizontalPodAutoscalerBehavior,
} from '../../api/autoscaling-v2.js';
import { invalid, notSupported, required } from '../../meta/field-errors.js';
import { milliOf, findQuantityError } from '../../meta/quantity.js';
import type { Input } from '../input.js';
import { type Errors, NOT_NEGATIVE, NOT_POSITIVE } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';

const PERIOD_SECONDS_MAX = 1800;
const WINDOW_SECONDS_MAX = 3600;
const SELECTIONS: readonly string[] = ['Disabled', 'Max', 'Min'];
const POLICY_TYPES: readonly string[] = ['Percent', 'Pods'];

/** A policy that allows a change of 100% of the current replicas. */
const hundredPercentPolicy = () => ({ type: 'Percent', value: 100, periodSeconds: 15 });

/** If any behavior is specified, fills in the remaining fields of both directions, in place. */
export function defaultBehavior(behavior: Input<IHorizontalPodAutoscalerBehavior>): void {
  const up = (behavior.scaleUp ??= {});
  up.stabilizationWindowSeconds ??= 0;
  up.selectPolicy ??= 'Max';
  up.policies ??= [{ type: 'Pods', value: 4, periodSeconds: 15 }, hundredPercentPolicy()];
  const down = (behavior.scaleDown ??= {});
  down.selectPolicy ??= 'Max';
  down.policies ??= [hundredPercentPolicy()];
}

function checkPolicy(
  errors: Errors,
  path: Path,
  { type = '', value = 0, periodSeconds = 0 }: Input<IHPAScalingPolicy>,
): void {
  const periodAt = path.child('periodSeconds');
  if (!POLICY_TYPES.includes(type)) errors.push(notSupported(path.child('type'), type, POLICY_TYPES));
  if (value <= 0) errors.push(invalid(path.child('value'), value, NOT_POSITIVE));
  if (periodSeconds <= 0) errors.push(invalid(periodAt, periodSeconds, NOT_POSITIVE));
  if (periodSeconds > PERIOD_SECONDS_MAX) {
    errors.push(invalid(periodAt, periodSeconds, `must be less than or equal to ${PERIOD_SECONDS_MAX}`));
  }
}

function checkRules(errors: Errors, path: Path, rules: Input<IHPAScalingRules>): void {
  const { stabilizationWindowSeconds: window, selectPolicy, policies = [], tolerance } = rules;
  const windowAt = path.child('stabilizationWindowSeconds');
  if (window !== undefined && window < 0)
    errors.push(invalid(windowAt, window, 'must be greater than or equal to zero'));
  if (window !== undefined && window > WINDOW_SECONDS_MAX) {
    errors.push(invalid(windowAt, window, `must be less than or equal to ${WINDOW_SECONDS_MAX}`));
  }
  if (selectPolicy !== undefined && !SELECTIONS.includes(selectPolicy)) {
    errors.push(notSupported(path.child('selectPolicy'), selectPolicy, SELECTIONS));
  }
  const at = path.child('policies');
  if (policies.length === 0) errors.push(required(at, 'must specify at least one Policy'));
  policies.forEach((policy, i) => {
    checkPolicy(errors, at.index(i), policy);
  });
  if (tolerance !== undefined && !findQuantityError(tolerance) && milliOf(tolerance) < 0) {
    errors.push(invalid(path.child('tolerance'), tolerance, NOT_NEGATIVE));
  }
}

export function checkBehavior(
  errors: Errors,
  path: Path,
  { scaleUp, scaleDown }: Input<IHorizontalPodAutoscalerBehavior>,
): void {
  if (scaleUp) checkRules(errors, path.child('scaleUp'), scaleUp);
  if (scaleDown) checkRules(errors, path.child('scaleDown'), scaleDown);
}

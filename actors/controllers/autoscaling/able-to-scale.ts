/** Adds the `AbleToScale` condition to a scaling decision, according to the result of applying it. Pure. */
import type { Decision, ScalingCondition } from './autoscaler-decision.js';

const ableToScale = (status: ScalingCondition['status'], reason: string, message: string): ScalingCondition => {
  return { type: 'AbleToScale', status, reason, message };
};

const otherConditions = ({ conditions }: Decision): ScalingCondition[] =>
  conditions.filter(({ type }) => type !== 'AbleToScale');

/** The decision when the target's scale could not be read. `reason` is the error message. */
export function withoutTarget(current: number, reason: string): Decision {
  const message = `the HPA controller was unable to get the target's current scale: ${reason}`;
  const conditions = [ableToScale('False', 'FailedGetScale', message)];
  return { replicas: current, reason: '', isFailed: true, conditions, warnings: [['FailedGetScale', reason]] };
}

export function withUnchangedScale(decision: Decision): Decision {
  if (decision.conditions.some(({ type }) => type === 'AbleToScale')) return decision;
  const message = "the HPA controller was able to get the target's current scale";
  return { ...decision, conditions: [ableToScale('True', 'SucceededGetScale', message), ...decision.conditions] };
}

export function withSuccessfulRescale(decision: Decision): Decision {
  const message = `the HPA controller was able to update the target scale to ${decision.replicas}`;
  return { ...decision, conditions: [ableToScale('True', 'SucceededRescale', message), ...otherConditions(decision)] };
}

export function withFailedRescale(decision: Decision, problem: string): Decision {
  const { replicas, reason, warnings = [] } = decision;
  const message = `the HPA controller was unable to update the target scale: ${problem}`;
  return {
    ...decision,
    reason: '',
    isFailed: true,
    conditions: [ableToScale('False', 'FailedUpdateScale', message), ...otherConditions(decision)],
    warnings: [...warnings, ['FailedRescale', `New size: ${replicas}; reason: ${reason}; error: ${problem}`]],
  };
}

/** Evaluates the `matchConditions` of webhooks and policies. */
import type { IMatchCondition } from '../../schemas/api/admissionregistration-v1.js';
import { BOOL } from '../../schemas/cel/types/type.js';
import { type Compiled, compileTyped } from '../../schemas/kinds/admission/admission-expression.js';
import { compileVariables, type PolicyVariables } from '../../schemas/kinds/admission/policy-variables.js';
import { BudgetError, Evaluation, type CelVariables } from './evaluation.js';

/** The CEL cost budget for all conditions of one webhook or policy. */
const COST_MAX = 2_500_000;

export interface MatchConditions {
  readonly variables: PolicyVariables;
  readonly conditions: readonly { readonly text: string; readonly compiled: Compiled }[];
}

/** `variables` are those of the policy. Webhooks have none. */
export function compileConditions(
  conditions: readonly IMatchCondition[] = [],
  variables = compileVariables([], false),
): MatchConditions {
  return {
    variables,
    conditions: conditions.map(({ expression }) => {
      const text = expression.trim();
      return { text, compiled: compileTyped(text, variables.known, [BOOL]) };
    }),
  };
}

/** A false condition wins even if others fail. Otherwise a failure throws. */
export function areConditionsMet({ conditions, variables }: MatchConditions, facts: CelVariables): boolean {
  if (conditions.length === 0) return true;
  const evaluation = new Evaluation({ ...facts, namespaceObject: null }, variables, COST_MAX);
  const errors: string[] = [];
  for (const { text, compiled } of conditions) {
    const answer = evaluation.evaluate(compiled, text);
    if ('error' in answer) errors.push(answer.error);
    else if (answer.value !== true) return false;
  }
  if (errors.length > 0) throw new ConditionError(errors.length === 1 ? errors[0] : `[${errors.join(', ')}]`);
  return true;
}

/** A condition could not be evaluated. */
class ConditionError extends Error {}

/**
 * Whether an error from `areConditionsMet` is an evaluation failure, which counts as a failure of the webhook or
 * policy.
 */
export const isConditionFailure = (error: unknown): error is Error =>
  error instanceof ConditionError || error instanceof BudgetError;

/** Evaluates one ValidatingAdmissionPolicy against one write. */
import type { IValidatingAdmissionPolicySpec, IValidation } from '../../schemas/api/admissionregistration-v1.js';
import { BOOL, NULL, STRING } from '../../schemas/cel/types/type.js';
import { type Compiled, compileTyped } from '../../schemas/kinds/admission/admission-expression.js';
import {
  compileVariables,
  type PolicyVariables,
  withoutAuthorizer,
} from '../../schemas/kinds/admission/policy-variables.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import {
  areConditionsMet,
  compileConditions,
  isConditionFailure,
  type MatchConditions,
} from '../matching/match-conditions.js';
import type { Turn } from '../../runtime/process/turn.js';
import { evaluateWithAuthorizer } from '../matching/cel-authorizer.js';
import { BudgetError, Evaluation, type CelVariables } from '../matching/evaluation.js';

export type ValidatingPolicy = KubeObject & { readonly spec: IValidatingAdmissionPolicySpec };

/** Kubernetes' cost budget for one evaluation of a policy: about a second. */
const COST_MAX = 10_000_000;
/** About 10 ms. */
const LONG_COST = 100_000;
const MESSAGE_BYTES_MAX = 5 * 1024;
const ANNOTATION_LENGTH_MAX = 10 * 1024;

export interface Violation {
  /** The reason for the denial. Absent if the policy itself failed. */
  readonly reason?: string;
  readonly message: string;
  /** The index of the validation in the policy. */
  readonly index?: number;
}

interface CompiledPolicy {
  readonly variables: PolicyVariables;
  readonly conditions: MatchConditions;
  readonly validations: readonly (IValidation & { readonly compiled: Compiled; readonly compiledMessage?: Compiled })[];
  readonly annotations: readonly { readonly key: string; readonly text: string; readonly compiled: Compiled }[];
}

const ready = new WeakMap<ValidatingPolicy, CompiledPolicy>();

function compiledPolicy(policy: ValidatingPolicy): CompiledPolicy {
  let compiled = ready.get(policy);
  if (!compiled) ready.set(policy, (compiled = compile(policy.spec)));
  return compiled;
}

function compile(spec: IValidatingAdmissionPolicySpec): CompiledPolicy {
  const variables = compileVariables(spec.variables, spec.paramKind !== undefined);
  const { known } = variables;
  return {
    variables,
    conditions: compileConditions(spec.matchConditions, variables),
    validations: (spec.validations ?? []).map((validation) => ({
      ...validation,
      compiled: compileTyped(validation.expression, known, [BOOL]),
      ...(validation.messageExpression && {
        compiledMessage: compileTyped(validation.messageExpression, withoutAuthorizer(known), [STRING]),
      }),
    })),
    annotations: (spec.auditAnnotations ?? []).map(({ key, valueExpression }) => {
      const text = valueExpression.trim();
      return { key, text, compiled: compileTyped(text, known, [STRING, NULL]) };
    }),
  };
}

/**
 * Returns all violations, in the policy's order. Evaluation errors count as violations unless the failure policy is
 * Ignore. `annotate` receives the audit annotations. Yields to the event loop after each expensive expression.
 */
export async function violationsOf(
  policy: ValidatingPolicy,
  facts: CelVariables,
  turn: Turn,
  annotate?: (key: string, value: string) => void,
): Promise<readonly Violation[]> {
  const compiled = compiledPolicy(policy);
  const failed = (message: string): readonly Violation[] =>
    policy.spec.failurePolicy === 'Ignore' ? [] : [{ message }];
  try {
    if (!(await evaluateWithAuthorizer(() => areConditionsMet(compiled.conditions, facts)))) return [];
    const evaluation = new Evaluation(facts, compiled.variables, COST_MAX);
    const found: Violation[] = [];
    for (const [index, validation] of compiled.validations.entries()) {
      const before = evaluation.remainingBudget;
      const failures = await evaluateWithAuthorizer(() => violations(validation, evaluation, compiled, failed));
      found.push(...failures.map((violation) => ({ ...violation, index })));
      if (before - evaluation.remainingBudget > LONG_COST) await new Promise<void>((next) => turn.afterThisTurn(next));
    }
    const others = await evaluateWithAuthorizer(() => annotationFailures(compiled, facts, annotate));
    return [...found, ...others.flatMap(failed)];
  } catch (error) {
    if (error instanceof BudgetError || isConditionFailure(error)) return failed(error.message);
    throw error;
  }
}

function violations(
  validation: CompiledPolicy['validations'][number],
  evaluation: Evaluation,
  { variables }: CompiledPolicy,
  failed: (message: string) => readonly Violation[],
): readonly Violation[] {
  const { compiled, expression, reason = 'Invalid', message } = validation;
  const answer = evaluation.evaluate(compiled, expression);
  if ('error' in answer) return failed(answer.error);
  if (answer.value === true) return [];
  const own = evaluateMessage(validation, evaluation, variables);
  return [{ reason, message: own || message?.trim() || `failed expression: ${expression.trim()}` }];
}

/**
 * Evaluates `messageExpression`. Returns undefined if it is absent, fails, or yields a multi-line or oversized message.
 */
function evaluateMessage(
  { compiledMessage, messageExpression = '' }: CompiledPolicy['validations'][number],
  evaluation: Evaluation,
  { known }: PolicyVariables,
): string | undefined {
  if (!compiledMessage) return undefined;
  const answer = evaluation.evaluate(compiledMessage, messageExpression, withoutAuthorizer(known));
  if ('error' in answer || typeof answer.value !== 'string') return undefined;
  const text = answer.value.trim();
  return text.includes('\n') || Buffer.byteLength(text) > MESSAGE_BYTES_MAX ? undefined : text;
}

/** An audit annotation that cannot be evaluated is a failure, even if auditing is disabled. */
function annotationFailures(
  { annotations, variables }: CompiledPolicy,
  facts: CelVariables,
  annotate?: (key: string, value: string) => void,
): readonly string[] {
  if (annotations.length === 0) return [];
  const evaluation = new Evaluation(facts, variables, COST_MAX);
  return annotations.flatMap(({ key, text, compiled }) => {
    const answer = evaluation.evaluate(compiled, text);
    if ('error' in answer) return [answer.error];
    if (typeof answer.value === 'string' && answer.value !== '')
      annotate?.(key, answer.value.slice(0, ANNOTATION_LENGTH_MAX));
    return [];
  });
}

import type { FieldError } from '../../errors.js';
import { trimSpace } from '../../go/strings.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { duplicate, forbidden, invalid, required } from '../../meta/field-errors.js';
import { Failure } from '../values/failure.js';
import { NONE, Optional, type Value } from '../values/value.js';
import type { CompiledRule } from './compiled-rule.js';
import type { RulesNode } from './rules-node.js';

/** Kubernetes' cost budget for one expression: about 0.1 seconds. */
const CALL_COST_MAX = 1_000_000;
const MESSAGE_BYTES_MAX = 5 * 1024;

export interface Walk {
  readonly errors: FieldError[];
  readonly warnings: FieldError[];
  /** The remaining cost budget. Once it is negative, no more rules are evaluated. */
  budget: number;
}

/** A value in the object, with its old value and field path. */
export interface ValueAtPath {
  readonly value: unknown;
  readonly old: unknown;
  readonly path: string;
  /** The nearest ancestor that has an old value, if this value has none. */
  readonly above?: ValueAtPath;
}

type Values = readonly (Value | undefined)[];

/** Kubernetes prints the root path as `<nil>`. */
const shown = (path: string) => path || '<nil>';

const OUT_OF_BUDGET = 'validation failed due to running out of cost budget, no further validation rules will be run';

/** Evaluates a node's own rules for one value. Transition rules are skipped if there is no old value. */
export function runRules(node: RulesNode, walk: Walk, target: ValueAtPath): void {
  const self = adaptValue(node, target.value);
  const hasOld = target.old !== undefined && target.old !== null;
  const oldSelf =
    hasOld && node.rules.some(({ usesOldSelf }) => usesOldSelf) ? adaptValue(node, target.old) : undefined;
  for (const compiled of node.rules) {
    if (walk.budget <= 0) return exhaust(node, walk, target);
    const isOptional = compiled.rule.optionalOldSelf === true;
    if (compiled.usesOldSelf && !hasOld && !isOptional) continue;
    const wrapped = oldSelf === undefined ? NONE : new Optional(oldSelf);
    runRule(compiled, node, walk, target, [self, isOptional ? wrapped : oldSelf]);
    if (walk.budget < 0) return;
  }
}

function exhaust(node: RulesNode, walk: Walk, { path }: ValueAtPath): void {
  walk.budget = -1;
  walk.errors.push(invalid(shown(path), node.type, OUT_OF_BUDGET));
}

/**
 * Returns undefined for a time or duration that the schema accepted but CEL cannot parse. The rule then fails because
 * the variable is missing.
 */
function adaptValue({ adapt }: RulesNode, value: unknown): Value | undefined {
  try {
    return adapt(value);
  } catch (failure) {
    if (failure instanceof Failure) return undefined;
    throw failure;
  }
}

function runRule(compiled: CompiledRule, node: RulesNode, walk: Walk, target: ValueAtPath, values: Values): void {
  const fail = (detail: string) => walk.errors.push(invalid(shown(target.path), node.type, detail));
  if (!compiled.expression) {
    fail(`rule compile error: ${compiled.error}`);
    return;
  }
  const result = compiled.expression.evaluate(values, CALL_COST_MAX);
  walk.budget -= result.cost;
  if (walk.budget < 0) return exhaust(node, walk, target);
  if ('failure' in result) {
    fail(failureText(result.failure, compiled.rule));
    if (result.isOverBudget) walk.budget = -1;
  } else if (result.value !== true) violate(compiled, node, walk, target, values);
}

const ruleText = ({ message, rule }: CompiledRule['rule']) => trimSpace(message || rule);

function failureText(failure: string, rule: CompiledRule['rule']): string {
  const text = ruleText(rule);
  if (failure.startsWith('no such overload')) {
    return `'${failure}': call arguments did not match a supported operator, function or macro signature for rule: ${text}`;
  }
  if (failure.startsWith('operation cancelled')) {
    return `'${failure}': no further validation rules will be run due to call cost exceeds limit for rule: ${text}`;
  }
  return `${failure} evaluating rule: ${text}`;
}

function violate(compiled: CompiledRule, node: RulesNode, walk: Walk, target: ValueAtPath, values: Values): void {
  const { rule, fieldPath } = compiled;
  const path = fieldPath ? `${target.path && `${target.path}.`}${fieldPath}` : shown(target.path);
  const into = !compiled.usesOldSelf && isUnchanged(target) ? walk.warnings : walk.errors;
  const message = evaluateMessage(compiled, walk, values);
  if (walk.budget < 0) into.push(invalid(path, node.type, message ?? OUT_OF_BUDGET));
  else
    into.push(
      errorFor(
        rule.reason,
        path,
        target.value,
        message ?? (trimSpace(rule.message ?? '') || `failed rule: ${ruleText(rule)}`),
      ),
    );
}

/** Ratcheting: an invalid value that did not change must not block an update to other fields. */
function isUnchanged({ value, old, above }: ValueAtPath): boolean {
  if (old !== undefined && old !== null) return deepEqual(value, old);
  return above !== undefined && deepEqual(above.value, above.old);
}

/**
 * Returns undefined if the rule has no messageExpression or its result is unusable. If the budget runs out, returns
 * that error's message.
 */
function evaluateMessage({ messageExpression, rule }: CompiledRule, walk: Walk, values: Values): string | undefined {
  if (!messageExpression) return undefined;
  const result = messageExpression.evaluate(values, CALL_COST_MAX);
  walk.budget -= result.cost;
  if (walk.budget < 0) {
    return 'messageExpression evaluation failed due to running out of cost budget, no further validation rules will be run';
  }
  if ('failure' in result) {
    if (!result.isOverBudget) return undefined;
    walk.budget = -1;
    return `no further validation rules will be run due to call cost exceeds limit for messageExpression: ${JSON.stringify(rule.messageExpression)}`;
  }
  const text = trimSpace(result.value as string);
  return text === '' || text.includes('\n') || Buffer.byteLength(text) > MESSAGE_BYTES_MAX ? undefined : text;
}

/** Errors do not print object and list values. */
function errorFor(reason: string | undefined, path: string, value: unknown, detail: string): FieldError {
  if (reason === 'FieldValueForbidden') return forbidden(path, detail);
  if (reason === 'FieldValueRequired') return required(path, detail);
  const isSimple = typeof value !== 'object' || value instanceof Number;
  if (reason === 'FieldValueDuplicate') {
    return isSimple ? duplicate(path, value) : { reason, field: path, message: 'Duplicate value' };
  }
  if (isSimple) return invalid(path, value, detail);
  return { reason: 'FieldValueInvalid', field: path, message: `Invalid value: ${detail}` };
}

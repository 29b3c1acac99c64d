import { checkTypes, type ObjectTypes } from './check/checker.js';
import { checkLiterals } from './check/literals.js';
import { estimateCost } from './cost/estimate.js';
import { compileProgram } from './run/compile.js';
import { Frame } from './run/frame.js';
import { walkExpression } from './syntax/children.js';
import type { Expression } from './syntax/expression.js';
import { parse, type SyntaxOptions } from './syntax/parser.js';
import { describeErrors, type SourceError } from './syntax/source-errors.js';
import type { Declared } from './types/declared.js';
import type { CelType } from './types/type.js';
import { Failure, OverBudget } from './values/failure.js';
import type { Value } from './values/value.js';

/** Failure messages match cel-go's (`no such key: x`). Failed evaluations have a `cost` too. */
export type Evaluation =
  | { readonly value: Value; readonly cost: number }
  | { readonly failure: string; readonly isOverBudget: boolean; readonly cost: number };

/** A compiled expression, which can be evaluated any number of times. */
export interface CompiledExpression {
  readonly type: CelType;
  /** The estimated worst-case cost, based on the limits in the declared types. */
  readonly costMax: number;
  /** The variables that the expression reads. */
  readonly mentions: ReadonlySet<string>;
  /**
   * `values` follows the order of the declared variables, with undefined for an unset one. Evaluation stops shortly
   * after `budget` cost units. Throws only what an authorizer among the values throws.
   */
  evaluate(values: readonly (Value | undefined)[], budget: number): Evaluation;
}

export type Compilation = { readonly expression: CompiledExpression } | { readonly errors: string };

/**
 * Compiles a CEL expression against the declared variables, with all libraries of Kubernetes 1.37. Errors are formatted
 * as in Kubernetes: `ERROR: <input>:1:5: undefined field 'x'`, followed by the source line and a caret. Declare a
 * dynamically typed variable as `{ type: DYN, elementsMax, bytesMin: 1 }`. `objectTypes` resolves the types allowed in
 * object literals; by default there are none.
 */
export function compileExpression(
  text: string,
  variables: ReadonlyMap<string, Declared>,
  objectTypes?: ObjectTypes,
  syntax?: SyntaxOptions,
): Compilation {
  const parsed = parse(text, syntax);
  if ('errors' in parsed) return toCompileError(text, parsed.errors);
  const root = parsed.expression;
  const types = new Map(Array.from(variables, ([name, { type }]) => [name, type]));
  const errors = checkTypes(root, types, objectTypes);
  if (errors.length === 0) errors.push(...checkLiterals(root));
  if (errors.length > 0) return toCompileError(text, errors);
  try {
    return { expression: buildProgram(root, variables) };
  } catch (failure) {
    if (failure instanceof Failure) return { errors: failure.message };
    throw failure;
  }
}

const toCompileError = (text: string, errors: readonly SourceError[]) => ({ errors: describeErrors(text, errors) });

function buildProgram(root: Expression, variables: ReadonlyMap<string, Declared>): CompiledExpression {
  const names = [...variables.keys()];
  const { run, slotsCount } = compileProgram(root, names);
  const rest = Array.from({ length: slotsCount - names.length }, () => undefined);
  return {
    type: root.type!,
    costMax: estimateCost(root, variables),
    mentions: mentionedIn(root, variables),
    evaluate(values, budget) {
      const frame = new Frame(budget, rest.length > 0 ? values.concat(rest) : values.slice());
      try {
        return { value: run(frame), cost: Math.floor(frame.cost) };
      } catch (failure) {
        return failedEvaluation(failure, frame);
      }
    },
  };
}

function failedEvaluation(failure: unknown, { cost }: Frame): Evaluation {
  if (failure instanceof Failure) return { failure: failure.message, isOverBudget: false, cost: Math.floor(cost) };
  // A RangeError (a gigabyte string, a stack overflow) counts as exceeding the budget.
  if (!(failure instanceof OverBudget || failure instanceof RangeError)) throw failure;
  return { failure: new OverBudget().message, isOverBudget: true, cost: Math.floor(cost) };
}

function mentionedIn(root: Expression, variables: ReadonlyMap<string, Declared>): Set<string> {
  const mentioned = new Set<string>();
  walkExpression(root, (node) => {
    const name = node.kind === 'identifier' ? node.name.replace(/^\./, '') : undefined;
    if (name !== undefined && variables.has(name)) mentioned.add(name);
    return undefined;
  });
  return mentioned;
}

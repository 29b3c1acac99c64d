/** Compiles the CEL expressions of webhooks and admission policies, and checks their result types. */
import { type CompiledExpression, compileExpression } from '../../cel/compile-expression.js';
import type { Declared } from '../../cel/types/declared.js';
import type { ObjectTypes } from '../../cel/check/checker.js';
import { BOOL, type CelType, sameType } from '../../cel/types/type.js';
import { internal, invalid, required } from '../../meta/field-errors.js';
import type { Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';
import { VARIABLES, WITH_PARAMS } from './admission-variables.js';

export type Compiled =
  { readonly expression: CompiledExpression } | { readonly error: string; readonly isInternal: boolean };

/** Formats a type as Go's messages do: `list(google.protobuf.Timestamp)`. */
const nameOf = ({ name, of }: CelType): string => (of.length > 0 ? `${name}(${of.map(nameOf).join(', ')})` : name);

/**
 * `results` lists the allowed result types; an empty list allows any. `objectTypes` resolves the object types that the
 * expression may construct.
 */
export function compileTyped(
  text: string,
  variables: ReadonlyMap<string, Declared>,
  results: readonly CelType[] = [],
  objectTypes?: ObjectTypes,
): Compiled {
  const compiled = compileExpression(text, variables, objectTypes);
  if ('errors' in compiled) {
    const { errors: reason } = compiled;
    // Kubernetes reports a constant that fails to evaluate as an internal error, not as a compilation error.
    const isInternal = !reason.startsWith('ERROR: ');
    return { error: `${isInternal ? 'program instantiation' : 'compilation'} failed: ${reason}`, isInternal };
  }
  const { type } = compiled.expression;
  if (results.length === 0 || results.some((wanted) => sameType(wanted, type))) return compiled;
  const wanted = results.length === 1 ? nameOf(results[0]!) : `one of [${results.map(nameOf).join(' ')}]`;
  return { error: `must evaluate to ${wanted} but got ${nameOf(type)}`, isInternal: false };
}

/** Adds a field error if compilation failed. */
export function checkCompiled(errors: Errors, path: Path, text: string, compiled: Compiled): void {
  if ('expression' in compiled) return;
  errors.push(compiled.isInternal ? internal(path, compiled.error) : invalid(path, text, compiled.error));
}

/**
 * A condition must compile and evaluate to a boolean. `hasParams` is true if it belongs to a policy with parameters.
 */
export function checkCondition(errors: Errors, path: Path, expression = '', hasParams: boolean): void {
  const text = expression.trim();
  if (text === '') return void errors.push(required(path));
  checkCompiled(errors, path, text, compileTyped(text, hasParams ? WITH_PARAMS : VARIABLES, [BOOL]));
}

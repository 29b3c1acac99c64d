/**
 * CEL expressions in authentication and authorization configuration files. They are evaluated on a token's claims, the
 * resulting user, or a request.
 */
import type { CompiledExpression } from '../cel/compile-expression.js';
import type { Declared } from '../cel/types/declared.js';
import type { CelType } from '../cel/types/type.js';
import { jsonOf } from '../cel/values/json-of.js';
import { plainValue } from '../cel/values/plain.js';
import { compileTyped } from '../kinds/admission/admission-expression.js';
import { duplicate, invalid, required } from '../meta/field-errors.js';
import type { FieldReader } from '../encoding/yaml/field-reader.js';

/** Kubernetes' cost limit for one expression: about a tenth of a second. */
const COST_MAX = 1_000_000;

export interface AccessExpression {
  readonly text: string;
  readonly compiled: CompiledExpression;
}

/**
 * Compiles an expression. If it is invalid, reports the error to `reader` and returns undefined. `results` lists the
 * allowed result types; an empty list allows any.
 */
export function readExpression(
  reader: FieldReader,
  text: string,
  path: string,
  variables: ReadonlyMap<string, Declared>,
  results: readonly CelType[] = [],
): AccessExpression | undefined {
  if (text.trim() === '') return reader.reject(required(path));
  const compiled = compileTyped(text, variables, results);
  if ('expression' in compiled) return { text, compiled: compiled.expression };
  reader.reject(invalid(path, text, compiled.error));
  return undefined;
}

/** Reports each non-empty text that repeats an earlier one. */
export function rejectDuplicates(reader: FieldReader, texts: readonly string[], path: (index: number) => string): void {
  for (const [i, text] of texts.entries())
    if (text !== '' && texts.indexOf(text) < i) reader.reject(duplicate(path(i), text));
}

/** Evaluates the expression and returns the result as JSON. Throws an Error if evaluation fails. */
export function evaluateAccessExpression({ text, compiled }: AccessExpression, about: unknown): unknown {
  const answer = compiled.evaluate([plainValue(about)], COST_MAX);
  if ('failure' in answer) throw new Error(`expression '${text}' resulted in error: ${answer.failure}`);
  return jsonOf(answer.value);
}

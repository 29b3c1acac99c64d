import { compileExpression } from '../../../../schemas/cel/compile-expression.js';
import { celText } from '../../../harness/fixtures/cel-text.js';

/**
 * Evaluates an expression without variables to text. Returns `error: …` for a runtime error and `ERROR: …` for a
 * compile error.
 */
export function evaluated(text: string): string {
  const compiled = compileExpression(text, new Map());
  if ('errors' in compiled) return compiled.errors;
  const evaluation = compiled.expression.evaluate([], 1_000_000);
  return 'failure' in evaluation ? `error: ${evaluation.failure}` : celText(evaluation.value);
}

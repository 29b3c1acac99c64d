import { createHash } from 'node:crypto';
import { compileExpression } from '../../../../schemas/cel/compile-expression.js';
import { adapterOf } from '../../../../schemas/cel/types/adapt.js';
import { declare } from '../../../../schemas/cel/types/declared.js';
import { typeText } from '../../../../schemas/cel/types/type.js';
import { celText } from '../../../harness/fixtures/cel-text.js';
import { type GeneratedCase, schema } from './generated-expression.js';

/** Everything that cel-go and Troupe must agree on. */
export interface Answer {
  /** Compile errors. If set, the other fields are empty. */
  readonly compile?: string;
  readonly type?: string;
  /** The estimated cost. */
  readonly max?: number;
  readonly result?: string;
  readonly error?: string;
}

const variables = new Map([['self', declare(schema, false, 'selfType')!]]);
const adapt = adapterOf(schema);

export function answerOf({ expression, self }: GeneratedCase): Answer {
  const compiled = compileExpression(expression, variables);
  if ('errors' in compiled) {
    const { errors } = compiled;
    return errors.startsWith('ERROR') ? { compile: errors } : { error: `program: ${errors}` };
  }
  const { expression: ready } = compiled;
  const evaluation = ready.evaluate([adapt(self)], 1_000_000);
  const found = 'failure' in evaluation ? { error: evaluation.failure } : { result: celText(evaluation.value) };
  return { type: typeText(ready.type), max: ready.costMax, ...found };
}

/**
 * Cost estimates above 2^53 differ in their digits. If a program cannot be built, Troupe reports the error without a
 * type or cost.
 */
export function answerText({ compile, type, max = 0, result, error }: Answer): string {
  if (compile) return compile;
  if (error?.startsWith('program: ')) return error;
  return [type, max > Number.MAX_SAFE_INTEGER ? 'huge' : max, result ?? `error: ${error}`].join('\n');
}

/** Two characters detect a wrong answer in all but one of 4,096 cases. */
export function fingerprint(answer: string): string {
  return createHash('sha256').update(answer).digest('base64url').slice(0, 2);
}

import { type CompiledExpression, compileExpression } from '../compile-expression.js';
import type { Declared } from '../types/declared.js';
import type { JsonSchema, ValidationRule } from '../types/json-schema.js';
import { optionalOf } from '../types/type.js';
import { fieldPathOf } from './field-path.js';

export interface CompiledRule {
  readonly rule: ValidationRule;
  /** Why the rule failed to compile. If set, there is no `expression`. */
  readonly error?: string;
  readonly expression?: CompiledExpression;
  /** Marks a transition rule, which runs only when there is an old value. */
  readonly usesOldSelf: boolean;
  readonly messageError?: string;
  readonly messageExpression?: CompiledExpression;
  /** The path at which violations are reported, relative to the validated value. */
  readonly fieldPath?: string;
}

/** The rule's variables are `self` and `oldSelf`, in this order. */
export function compileRule(rule: ValidationRule, declared: Declared, schema: JsonSchema): CompiledRule {
  const optional = rule.optionalOldSelf === true;
  const oldSelf = optional ? { ...declared, type: optionalOf(declared.type) } : declared;
  const variables = new Map([
    ['self', declared],
    ['oldSelf', oldSelf],
  ]);
  const compiled = compileExpression(rule.rule, variables);
  if ('errors' in compiled) {
    const isCompiled = compiled.errors.startsWith('ERROR: ');
    const what = isCompiled ? 'compilation failed' : 'program instantiation failed';
    return { rule, usesOldSelf: false, error: `${what}: ${compiled.errors}` };
  }
  const { expression } = compiled;
  if (expression.type.kind !== 'bool')
    return { rule, usesOldSelf: false, error: 'cel expression must evaluate to a bool' };
  return {
    rule,
    expression,
    usesOldSelf: expression.mentions.has('oldSelf'),
    ...compileMessage(rule.messageExpression, variables),
    fieldPath: rule.fieldPath ? fieldPathOf(rule.fieldPath, schema) : undefined,
  };
}

type Message = Pick<CompiledRule, 'messageError' | 'messageExpression'>;

function compileMessage(text: string | undefined, variables: ReadonlyMap<string, Declared>): Message {
  if (!text) return {};
  const compiled = compileExpression(text, variables);
  if ('errors' in compiled) {
    const isCompiled = compiled.errors.startsWith('ERROR: ');
    return {
      messageError: `messageExpression ${isCompiled ? 'compilation' : 'instantiation'} failed: ${compiled.errors}`,
    };
  }
  const { expression } = compiled;
  if (expression.type.kind === 'string') return { messageExpression: expression };
  return { messageError: 'messageExpression must evaluate to a string' };
}

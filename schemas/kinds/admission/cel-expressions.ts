/**
 * Checks the CEL expressions of device selectors, which are parsed but not compiled. See admission-expression.ts for
 * those of webhooks and policies.
 */
import { parse } from '../../cel/syntax/parser.js';
import { describeErrors } from '../../cel/syntax/source-errors.js';
import { invalid, required } from '../../meta/field-errors.js';
import type { Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';

/** Checks only the syntax, because device variables have no declared types here. */
export function checkExpression(errors: Errors, path: Path, expression = '', whenMissing = ''): void {
  if (expression.trim() === '') return void errors.push(required(path, whenMissing));
  const parsed = parse(expression);
  if (!('errors' in parsed)) return;
  errors.push(invalid(path, expression, `compilation failed: ${describeErrors(expression, parsed.errors)}`));
}

const IDENTIFIER = /^[_a-zA-Z][_a-zA-Z0-9]*$/;
const RESERVED: ReadonlySet<string> = new Set(
  'true false null in as break const continue else for function if import let loop package namespace return var void while'.split(
    ' ',
  ),
);

export const isCelIdentifier = (name: string): boolean => IDENTIFIER.test(name) && !RESERVED.has(name);

/** Substitutes `$NAME`, `${NAME}` and `${NAME:-default}` with its variants. Values of variables are never expanded again. */
import { ComposeError, type Position } from '../../project.js';
import { type Budget, FILE_BYTES_MAX } from './budget.js';

export interface Reporter {
  readonly budget: Budget;
  /** Repeated reasons are reported only once. */
  warn(reason: string, at?: Partial<Position>): void;
}

export type Lookup = (name: string) => string | undefined;

/** Defaults within defaults. Real files have two or three levels. */
const DEPTH_MAX = 32;
const PLAIN = /\$(?:\$|([_a-z]\w*)|\{([_a-z]\w*)\})/iy;
const WITH_OPERATOR = /\$\{([_a-z]\w*)(:?)([-+?])/iy;

/** Throws ComposeError for invalid syntax, and for a required variable without a value. */
export function interpolate(template: string, lookup: Lookup, at: Position, reporter: Reporter): string {
  const fail = (reason: string): never => {
    throw new ComposeError(reason, at);
  };
  const invalid = () => fail('invalid interpolation format: write ${NAME} or ${NAME:-default}, or $$ for a literal $');

  function valueOf(name: string): string {
    const value = lookup(name);
    if (value === undefined) reporter.warn(`the variable ${name} is not set, and defaults to an empty string`, at);
    return value ?? '';
  }

  /** Returns the value of the expression at `start`, and where the expression ends. */
  function expression(text: string, start: number, depth: number): [value: string, end: number] {
    PLAIN.lastIndex = WITH_OPERATOR.lastIndex = start;
    const plain = PLAIN.exec(text);
    if (plain) return [plain[0] === '$$' ? '$' : valueOf((plain[1] ?? plain[2])!), start + plain[0].length];
    if (text[start + 1] !== '{') return ['$', start + 1];
    const [head, name = '', colon, operator] = WITH_OPERATOR.exec(text) ?? invalid();
    const end = closingBrace(text, start) ?? invalid();
    const operand = () => expand(text.slice(start + head.length, end), depth + 1);
    const value = lookup(name);
    const isSet = value !== undefined && (colon === '' || value !== '');
    if (operator === '+') return [isSet ? operand() : '', end + 1];
    if (isSet) return [value, end + 1];
    if (operator === '-') return [operand(), end + 1];
    return fail(`required variable ${name} is missing a value: ${operand() || 'set it in the environment or in .env'}`);
  }

  function expand(text: string, depth: number): string {
    if (depth > DEPTH_MAX) fail(`variables are nested more than ${DEPTH_MAX} deep`);
    let result = '';
    let done = 0;
    for (let start = text.indexOf('$'); start >= 0; start = text.indexOf('$', done)) {
      const [value, end] = expression(text, start, depth);
      result += text.slice(done, start) + value;
      if (result.length > FILE_BYTES_MAX) fail(`the value expands to more than ${FILE_BYTES_MAX} characters`);
      done = end;
    }
    return result + text.slice(done);
  }

  /** Braces nest. If they do not balance, the last one on the line closes the expression. */
  function closingBrace(text: string, start: number): number | undefined {
    let last: number | undefined;
    let index = start;
    for (let open = 0; index < text.length && text[index] !== '\n'; index++) {
      if (text[index] === '{') open++;
      if (text[index] !== '}') continue;
      last = index;
      if (--open === 0) break;
    }
    reporter.budget.spend(at, index - start);
    return last;
  }

  const result = expand(template, 0);
  reporter.budget.spend(at, Math.max(result.length, template.length));
  return result;
}

import { Cursor, keywords } from './cursor.js';
import type { Expression, ListLiteral, MapEntry, ObjectField, ObjectLiteral } from './expression.js';
import { badLiteral, literalValue } from './literal.js';
import { expandBind, expandGlobal, expandMember } from './macros.js';
import { type SourceError, SyntaxFailure } from './source-errors.js';
import { type Token, tokensOf } from './tokens.js';

/** cel-go's limits on nesting depth and source length. */
const DEPTH_MAX = 250;
const LENGTH_MAX = 100_000;

const reserved = new Set(
  'as break const continue else for function if import let loop package namespace return var void while'.split(' '),
);
const relations = new Set(['<', '<=', '>=', '>', '==', '!=', 'in']);
const sums = new Set(['+', '-']);
const products = new Set(['*', '/', '%']);

const LITERALS = "'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}";
/** The tokens that can start an expression, as ANTLR lists them. Call arguments and indexes each allow one more. */
const STARTS = `{'[', '{', '(', '.', '-', '!', ${LITERALS}`;
const ARGUMENT_STARTS = `{'[', '{', '(', ')', '.', '-', '!', ${LITERALS}`;
const INDEX_STARTS = `{'[', '{', '(', '.', '-', '!', '?', ${LITERALS}`;

export type Parsed = { readonly expression: Expression } | { readonly errors: readonly SourceError[] };

/** Parses an expression and expands its macros. Never throws, whatever the input. */
export function parse(text: string, { hasBind = false }: SyntaxOptions = {}): Parsed {
  const size = text.length > LENGTH_MAX ? Array.from(text).length : 0;
  if (size > LENGTH_MAX) {
    const message = `expression code point size exceeds limit: size: ${size}, limit ${LENGTH_MAX}`;
    return { errors: [{ at: -1, message }] };
  }
  const errors: SourceError[] = [];
  try {
    const expression = new Parser(tokensOf(text, errors), errors, hasBind).whole();
    return errors.length > 0 ? { errors } : { expression };
  } catch (failure) {
    if (failure instanceof SyntaxFailure) return { errors: [...errors, failure.error] };
    throw failure;
  }
}

export interface SyntaxOptions {
  /** Enables the macro `cel.bind`, which Kubernetes has only in device selectors. */
  readonly hasBind?: boolean;
}

type Rule = 'expression' | 'relation' | 'sum' | 'member';

class Parser extends Cursor {
  private starts = STARTS;
  private readonly depths: Record<Rule, number> = { expression: 0, relation: 0, sum: 0, member: 0 };

  constructor(
    tokens: readonly Token[],
    errors: SourceError[],
    private readonly hasBind: boolean,
  ) {
    super(tokens, errors);
  }

  whole(): Expression {
    const expression = this.expression();
    if (this.tokens[this.next + 1]?.kind === 'end') this.skipExtraToken('<EOF>');
    return this.token.kind === 'end' ? expression : this.unexpected('<EOF>');
  }

  /** Records an error after which parsing can continue. */
  private report(error: SourceError): Expression {
    this.errors.push(error);
    return { kind: 'literal', at: error.at, value: null };
  }

  /**
   * Limits the depth of the tree, because all traversals are recursive. Chains (`a + b + c …`) deepen it as nesting
   * does.
   */
  private checkDepth(rule: Rule): void {
    if (++this.depths[rule] <= DEPTH_MAX) return;
    throw new SyntaxFailure({ at: -1, message: `expression recursion limit exceeded: ${DEPTH_MAX}` });
  }

  private expression(): Expression {
    this.checkDepth('expression');
    let result = this.alternatives();
    const question = this.take('?');
    if (question) {
      const chosen = this.alternatives();
      this.expect(':');
      result = { kind: 'call', at: question.at, name: '_?_:_', args: [result, chosen, this.expression()] };
    }
    this.depths.expression--;
    return result;
  }

  private alternatives = () => this.logical('||', this.conjunction);
  private conjunction = () => this.logical('&&', this.relation);
  private relation = () => this.chain('relation', relations, this.sum);
  private sum = () => this.chain('sum', sums, this.product);
  private product = () => this.chain('sum', products, this.unary);

  private logical(operator: '&&' | '||', term: () => Expression): Expression {
    const first = term();
    const { at } = this.token;
    const args = [first];
    while (this.take(operator)) args.push(term());
    return args.length === 1 ? first : { kind: 'call', at, name: `_${operator}_`, args };
  }

  private chain(rule: Rule, operators: ReadonlySet<string>, term: () => Expression): Expression {
    let left = term();
    const before = this.depths[rule];
    while (operators.has(this.token.text) && this.peek(this.token.text)) {
      this.checkDepth(rule);
      const { text, at } = this.tokens[this.next++]!;
      left = { kind: 'call', at, name: text === 'in' ? '@in' : `_${text}_`, args: [left, term()] };
    }
    this.depths[rule] = before;
    return left;
  }

  private unary = (): Expression => {
    const { at, text: operator } = this.token;
    let count = 0;
    const isNumber = this.startsNegativeNumber(); // `-1` is a literal, but `--1` negates 1 twice.
    while (!isNumber && (operator === '!' || operator === '-') && this.take(operator)) count++;
    const operand = this.member();
    return count % 2 === 0 ? operand : { kind: 'call', at, name: `${operator}_`, args: [operand] };
  };

  private startsNegativeNumber(): boolean {
    const after = this.tokens[this.next + 1]?.kind;
    return this.peek('-') && (after === 'int' || after === 'float');
  }

  private member(): Expression {
    const before = this.depths.member;
    let left = this.primary();
    for (;;) {
      this.checkDepth('member');
      const { at } = this.token;
      if (this.take('.')) left = this.afterDot(left, at);
      else if (this.take('[')) left = this.index(left, at);
      else if (this.peek('{') && qualifiedName(left)) left = this.objectLiteral(qualifiedName(left)!);
      else break;
    }
    this.depths.member = before;
    return left;
  }

  private afterDot(target: Expression, at: number): Expression {
    const optional = this.take('?') !== undefined;
    if (this.token.kind === 'escaped') {
      return this.report({ at: this.tokens[this.next++]!.at, message: "unsupported syntax: '`'" });
    }
    const field = this.fieldName();
    const open = optional ? undefined : this.take('(');
    if (!open) return { kind: 'select', at, operand: target, field, ...(optional && { mode: 'optional' }) };
    const args = this.args();
    const bind = this.hasBind ? expandBind(open.at, target, field, args) : undefined;
    return (
      this.expanded(bind ?? expandMember(open.at, target, field, args)) ?? {
        kind: 'call',
        at: open.at,
        name: field,
        target,
        args,
      }
    );
  }

  private expanded(macro: Expression | SourceError | undefined): Expression | undefined {
    return macro && 'message' in macro ? this.report(macro) : macro;
  }

  private index(target: Expression, at: number): Expression {
    const name = this.take('?') ? '_[?_]' : '_[_]';
    this.starts = INDEX_STARTS;
    const index = this.expression();
    this.expect(']');
    return { kind: 'call', at, name, args: [target, index] };
  }

  private args(): Expression[] {
    const args: Expression[] = [];
    if (this.take(')')) return args;
    this.starts = ARGUMENT_STARTS;
    do args.push(this.expression());
    while (this.take(','));
    this.expect(')');
    return args;
  }

  private primary(): Expression {
    const { starts } = this;
    this.starts = STARTS;
    if (!this.canStart(this.next) && this.canStart(this.next + 1)) this.skipExtraToken(starts);
    if (!this.canStart(this.next)) return this.unexpected(starts);
    const { kind, at, text } = this.token;
    if (kind === 'symbol') return this.symbol(at);
    if (kind === 'name' && !keywords.has(text)) return this.identifier(at, '');
    this.next++;
    return this.literal(at, kind, text);
  }

  private symbol(at: number): Expression {
    if (this.take('(')) {
      const inner = this.expression();
      this.expect(')');
      return inner;
    }
    if (this.take('[')) return this.listLiteral(at);
    if (this.take('{')) return this.mapLiteral(at);
    if (this.take('.')) return this.identifier(this.token.at, '.');
    if (!this.startsNegativeNumber()) return this.unexpected(STARTS);
    this.next += 2;
    const number = this.tokens[this.next - 1]!;
    return this.literal(at, number.kind, `-${number.text}`);
  }

  private identifier(at: number, dot: string): Expression {
    const name = this.fieldName();
    const open = this.take('(');
    const args = open && this.args();
    if (reserved.has(name)) return this.report({ at, message: `reserved identifier: ${name}` });
    if (!open || !args) return { kind: 'identifier', at, name: dot + name };
    const macro = dot ? undefined : this.expanded(expandGlobal(open.at, name, args));
    return macro ?? { kind: 'call', at: open.at, name, args };
  }

  /** `[,]` is an empty list. */
  private skipLoneComma(close: string): void {
    const after = this.tokens[this.next + 1];
    if (this.peek(',') && after?.kind === 'symbol' && after.text === close) this.next++;
  }

  private listLiteral(at: number): ListLiteral {
    const items: Expression[] = [];
    const optional = new Set<number>();
    this.skipLoneComma(']');
    while (!this.peek(']')) {
      if (this.take('?')) optional.add(items.length);
      items.push(this.expression());
      if (!this.take(',')) break;
    }
    this.expect(']', "{']', ','}");
    return { kind: 'list', at, items, optional };
  }

  private mapLiteral(at: number): Expression {
    const entries: MapEntry[] = [];
    this.skipLoneComma('}');
    while (!this.peek('}')) {
      const optional = this.take('?') !== undefined;
      const key = this.expression();
      this.expect(':');
      entries.push({ key, value: this.expression(), optional });
      if (!this.take(',')) break;
    }
    this.expect('}', "{'}', ','}");
    return { kind: 'map', at, entries };
  }

  private objectLiteral(name: string): ObjectLiteral {
    const { at } = this.expect('{');
    const fields: ObjectField[] = [];
    this.skipLoneComma('}');
    while (!this.peek('}')) {
      const optional = this.take('?') !== undefined;
      const field = this.name() ?? this.unexpected("{'}', ',', '?', IDENTIFIER, ESC_IDENTIFIER}");
      this.expect(':');
      fields.push({ name: field, value: this.expression(), optional });
      if (!this.take(',')) break;
    }
    this.expect('}', "{'}', ','}");
    return { kind: 'object', at, name, fields };
  }

  private literal(at: number, kind: Token['kind'], text: string): Expression {
    const value = literalValue(kind, text);
    return value === undefined ? this.report({ at, message: badLiteral(kind) }) : { kind: 'literal', at, value };
  }
}

/** Returns the dotted name (`a.b.c`) of an expression made only of identifiers and selections; otherwise undefined. */
export function qualifiedName(expression: Expression): string | undefined {
  if (expression.kind === 'identifier') return expression.name;
  if (expression.kind !== 'select' || expression.mode) return undefined;
  const prefix = qualifiedName(expression.operand);
  return prefix && `${prefix}.${expression.field}`;
}

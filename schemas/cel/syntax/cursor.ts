import { type SourceError, SyntaxFailure } from './source-errors.js';
import type { Token } from './tokens.js';

/** Words that cannot be used as identifiers or field names. */
export const keywords = new Set(['in', 'true', 'false', 'null']);

/**
 * A cursor over tokens. To produce the same messages as ANTLR, it recovers from the same errors: one extra token, or
 * one missing closing bracket.
 */
export class Cursor {
  protected next = 0;

  constructor(
    protected readonly tokens: readonly Token[],
    protected readonly errors: SourceError[],
  ) {}

  protected get token(): Token {
    return this.tokens[this.next]!;
  }

  protected peek(text: string): boolean {
    return this.isAt(this.next, text);
  }

  private isAt(index: number, text: string): boolean {
    const token = this.tokens[index];
    return token !== undefined && (token.kind === 'symbol' || token.kind === 'name') && token.text === text;
  }

  protected take(text: string): Token | undefined {
    return this.peek(text) ? this.tokens[this.next++] : undefined;
  }

  /** `wanted` lists the expected tokens for the error message, if there are others besides `text`. */
  protected expect(text: string, wanted = `'${text}'`): Token {
    const found = this.take(text);
    if (found) return found;
    if (this.isAt(this.next + 1, text)) {
      this.skipExtraToken(wanted);
      return this.take(text)!;
    }
    const isClosing = (text === ')' || text === ']') && wanted === `'${text}'`;
    if (!isClosing || this.token.kind !== 'end' || this.openBrackets() !== 1) this.unexpected(wanted);
    this.errors.push({ at: this.token.at, message: `Syntax error: missing ${wanted} at '<EOF>'` });
    return this.token;
  }

  private openBrackets(): number {
    const change = (text: string) => ('([{'.includes(text) ? 1 : ')]}'.includes(text) ? -1 : 0);
    return this.tokens.reduce((open, { kind, text }) => open + (kind === 'symbol' ? change(text) : 0), 0);
  }

  /** Reports and skips one extra token, as ANTLR does when the next token is valid. */
  protected skipExtraToken(wanted: string): void {
    const { text, at } = this.tokens[this.next++]!;
    this.errors.push({ at, message: `Syntax error: extraneous input '${text}' expecting ${wanted}` });
  }

  protected unexpected(wanted: string): never {
    const { text, at } = this.token;
    throw new SyntaxFailure({ at, message: `Syntax error: mismatched input '${text}' expecting ${wanted}` });
  }

  /** Whether an expression can start with this token. */
  protected canStart(index: number): boolean {
    const { kind, text } = this.tokens[index] ?? { kind: 'end' };
    if (kind === 'symbol') return '([{.-!'.includes(text!);
    return kind !== 'end' && kind !== 'escaped' && text !== 'in';
  }

  /** Consumes an identifier. Returns undefined if the current token is not one. */
  protected name(): string | undefined {
    const { kind, text } = this.token;
    if (kind !== 'name' || keywords.has(text)) return undefined;
    this.next++;
    return text;
  }

  /** Consumes the field name that must follow a dot. */
  protected fieldName(): string {
    const name = this.name();
    if (name !== undefined) return name;
    const { at, kind, text } = this.token;
    if (kind === 'name' && text !== 'in') this.unexpected('IDENTIFIER');
    throw new SyntaxFailure({
      at,
      message: `Syntax error: no viable alternative at input '.${kind === 'end' ? '' : text}'`,
    });
  }
}

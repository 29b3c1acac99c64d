/** A place in a YAML text, with what gives such a text its structure: line, column, and whether a key may begin here. */
import { yamlError } from './yaml-error.js';

/** Where a key began that has no `?` before it. */
export interface KeyStart {
  readonly at: number;
  readonly line: number;
  readonly column: number;
  readonly mayBeKey: boolean;
}

/** A key without `?` must end on its line, and after at most so many characters (YAML 1.1). */
const KEY_LENGTH_MAX = 1024;
/** The last two are line ends of YAML 1.1 that stay as they are inside texts. */
const LINE_END = /[\n\u2028\u2029]/g;
const isLineEnd = (char: string | undefined): boolean => char === '\n' || char === '\u2028' || char === '\u2029';

export class Cursor {
  at = 0;
  line: number;
  /** The column of the innermost block collection; -1 outside of any. */
  indent = -1;
  /** How many brackets are open. Inside of them, columns mean nothing. */
  brackets = 0;
  /** Keys without `?` begin at the start of a line, or directly after `-` and `?`; in brackets, after a bracket or comma. */
  mayBeKey = true;
  #lineStart = 0;

  /** `firstLine` is for errors; it counts from 1. */
  constructor(
    readonly text: string,
    private readonly firstLine = 1,
  ) {
    this.line = firstLine;
  }

  get column(): number {
    return this.at - this.#lineStart;
  }

  /** Undefined at the end of the text. */
  get char(): string | undefined {
    return this.text[this.at];
  }

  get isAtLineEnd(): boolean {
    return isLineEnd(this.char);
  }

  get isAtBlank(): boolean {
    const { char } = this;
    return char === ' ' || char === '\t';
  }

  /** At a blank, a line end or the end of the text; `ahead` looks further. */
  isAtGap(ahead = 0): boolean {
    const char = this.text[this.at + ahead];
    return char === ' ' || char === '\t' || char === undefined || isLineEnd(char);
  }

  /** `-`, `?` and `:` mean something only with a gap behind them. */
  isAtIndicator(indicator: string): boolean {
    return this.char === indicator && this.isAtGap(1);
  }

  /** At the end of the text, or at a line that separates documents. */
  get isAtEnd(): boolean {
    return this.char === undefined || this.isAtSeparator('---') || this.isAtSeparator('...');
  }

  isAtSeparator(separator: string): boolean {
    return this.column === 0 && this.text.startsWith(separator, this.at) && this.isAtGap(separator.length);
  }

  get keyStart(): KeyStart {
    const { at, line, column, mayBeKey } = this;
    return { at, line, column, mayBeKey };
  }

  /** Is what began there a key, if a colon follows here? */
  endsKey({ at, line, mayBeKey }: KeyStart): boolean {
    return mayBeKey && line === this.line && this.at - at <= KEY_LENGTH_MAX;
  }

  take(char: string): boolean {
    if (this.char !== char) return false;
    this.at++;
    return true;
  }

  /** Reads what a sticky pattern matches here. */
  match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text);
    if (found) this.at = pattern.lastIndex;
    return found;
  }

  /** Reads up to the next match of a global pattern, or to the end of the text. */
  until(pattern: RegExp): string {
    const start = this.at;
    pattern.lastIndex = start;
    this.at = pattern.exec(this.text)?.index ?? this.text.length;
    return this.text.slice(start, this.at);
  }

  restOfLine(): string {
    return this.until(LINE_END);
  }

  /** Goes to the next line. Answers what ended this one; '' at the end of the text. */
  nextLine(): string {
    const { char = '' } = this;
    if (char === '') return '';
    this.#lineStart = ++this.at;
    this.line++;
    return char;
  }

  /** Goes over blanks, comments and line ends. A tab can't stand before a key. */
  toToken(): void {
    for (;;) {
      while (this.char === ' ' || (this.char === '\t' && (this.brackets > 0 || !this.mayBeKey))) this.at++;
      if (this.char === '#') this.restOfLine();
      if (!this.isAtLineEnd) return;
      this.nextLine();
      if (this.brackets === 0) this.mayBeKey = true;
    }
  }

  /** Texts that were copied from web pages have blanks that are none, which shows only in a later line. */
  fail(problem: string, line = this.line): never {
    const oddBlank = this.text.search(/:\u00a0|^ *\u00a0/m);
    const where = this.firstLine + this.text.slice(0, oddBlank).split('\n').length - 1;
    throw yamlError(line, oddBlank < 0 ? problem : `${problem}; line ${where} has a no-break space instead of a space`);
  }
}

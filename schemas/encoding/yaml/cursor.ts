/**
 * A position in YAML text, with the state that determines structure: line, column, and whether a key may start here.
 */
import { yamlError } from './yaml-error.js';

/**
 * Compose uses a later version of Kubernetes' YAML library. It allows more characters in anchors, `?` and a leading `:`
 * in plain scalars inside brackets, and tabs between comment lines.
 */
export type YamlDialect = 'kubernetes' | 'compose';

/** The start position of an implicit key (one without `?`). */
export interface KeyStart {
  readonly at: number;
  readonly line: number;
  readonly column: number;
  readonly mayBeKey: boolean;
}

/** An implicit key must fit on one line and have at most this many characters (YAML 1.1). */
const KEY_LENGTH_MAX = 1024;
/** U+2028 and U+2029 are YAML 1.1 line breaks that are preserved inside scalars. */
const LINE_END = /[\n\u2028\u2029]/g;
const BLANKS_WITHOUT_TOKEN = /[ \t]*(?=[#\n])/y;
const isLineEnd = (char: string | undefined): boolean => char === '\n' || char === '\u2028' || char === '\u2029';

export class Cursor {
  at = 0;
  line: number;
  /** The column of the innermost block collection; -1 at the top level. */
  indent = -1;
  /** The nesting depth of flow collections. Indentation is not significant inside them. */
  brackets = 0;
  /**
   * An implicit key can start at the beginning of a line, after `-` or `?`, and in flow context after a bracket or
   * comma.
   */
  mayBeKey = true;
  #lineStart = 0;

  /** `firstLine` is the 1-based number of the text's first line, for errors. */
  constructor(
    readonly text: string,
    private readonly firstLine = 1,
    readonly dialect: YamlDialect = 'kubernetes',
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

  /** Whether the character `ahead` positions on is whitespace, a line break or the end of the text. */
  isAtGap(ahead = 0): boolean {
    const char = this.text[this.at + ahead];
    return char === ' ' || char === '\t' || char === undefined || isLineEnd(char);
  }

  /** `-`, `?` and `:` are indicators only if whitespace follows. */
  isAtIndicator(indicator: string): boolean {
    return this.char === indicator && this.isAtGap(1);
  }

  /** Whether the cursor is at the end of the text or at a document marker. */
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

  /** Whether the text since the given start can be an implicit key, if a colon follows here. */
  endsKey({ at, line, mayBeKey }: KeyStart): boolean {
    return mayBeKey && line === this.line && this.at - at <= KEY_LENGTH_MAX;
  }

  take(char: string): boolean {
    if (this.char !== char) return false;
    this.at++;
    return true;
  }

  /** Consumes a match of a sticky pattern at the current position. */
  match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text);
    if (found) this.at = pattern.lastIndex;
    return found;
  }

  /** Consumes text up to the next match of a global pattern, or to the end. */
  until(pattern: RegExp): string {
    const start = this.at;
    pattern.lastIndex = start;
    this.at = pattern.exec(this.text)?.index ?? this.text.length;
    return this.text.slice(start, this.at);
  }

  restOfLine(): string {
    return this.until(LINE_END);
  }

  /** Consumes the line break and returns it; '' at the end of the text. */
  nextLine(): string {
    const { char = '' } = this;
    if (char === '') return '';
    this.#lineStart = ++this.at;
    this.line++;
    return char;
  }

  /** Skips whitespace, comments and line breaks. A tab is not allowed before a key. */
  skipToToken(): void {
    for (let followsComment = false; ;) {
      if (followsComment && this.dialect === 'compose') this.match(BLANKS_WITHOUT_TOKEN);
      while (this.char === ' ' || (this.char === '\t' && (this.brackets > 0 || !this.mayBeKey))) this.at++;
      if (this.char === '#') {
        this.restOfLine();
        followsComment = true;
      }
      if (!this.isAtLineEnd) return;
      this.nextLine();
      if (this.brackets === 0) this.mayBeKey = true;
    }
  }

  /**
   * Text copied from web pages often contains no-break spaces, which cause errors on later lines, so the message points
   * them out.
   */
  fail(problem: string, line = this.line): never {
    const oddBlank = this.text.search(/:\u00a0|^ *\u00a0/m);
    const where = this.firstLine + this.text.slice(0, oddBlank).split('\n').length - 1;
    throw yamlError(line, oddBlank < 0 ? problem : `${problem}; line ${where} has a no-break space instead of a space`);
  }
}

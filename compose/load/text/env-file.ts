/** Parses `.env` files, and the files of `env_file` and `label_file`. */
import { ComposeError, type Position } from '../../project.js';
import { interpolate, type Lookup, type Reporter } from './interpolate.js';

export interface Assignment {
  readonly value: string;
  readonly at: Position;
}

export interface EnvFile {
  readonly file: string;
  readonly bytes: Uint8Array;
  /** `format: raw`: quotes, `#` and `$` in values have no meaning. */
  readonly isRaw?: boolean;
}

const SPACE = /\s*/y;
const REST_OF_LINE = /[^\n]*/y;
const EXPORT = /export[ \t]+/y;
const NAME = /[^=:\n]*/y;
const NOT_IN_NAME = /[^\p{L}\p{N}_.[\]\t\r\u00a0-]/u;
const BLANKS = /[^\S\n]*/y;
const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  $: '$$',
  '\\': '\\',
};

/**
 * Adds the file's variables to `assignments`. A variable in a value is taken from `outer`, and otherwise from earlier
 * assignments. A name without a value takes its value from `outer`, or is left out. Errors do not quote values, which
 * may be passwords. Throws ComposeError.
 */
export function parseEnvFile(
  source: EnvFile,
  assignments: Map<string, Assignment>,
  outer: Lookup,
  reporter: Reporter,
): void {
  const { file } = source;
  const text = decode(source);
  if (/\r./.test(text) && !text.includes('\n'))
    reporter.warn(`${file} is read as one line, because its lines end in CR: save it with LF or CRLF`, {
      file,
      line: 1,
    });
  const scanner = new Scanner(file, text);
  const lookup: Lookup = (name) => outer(name) ?? assignments.get(name)?.value;
  for (scanner.take(SPACE); scanner.char !== undefined; scanner.take(SPACE)) {
    const { at } = scanner;
    if (scanner.char === '#') {
      scanner.take(REST_OF_LINE);
      continue;
    }
    const [name, written] = source.isRaw ? rawAssignment(scanner) : assignment(scanner, lookup, reporter);
    const value = written ?? outer(name);
    reporter.budget.spend(at, value?.length);
    if (written?.includes('\ufffd'))
      reporter.warn(`the value of ${name} is not valid UTF-8: save the file as UTF-8`, at);
    if (name === '') reporter.warn('a line without a variable name is ignored', at);
    else if (value !== undefined) assignments.set(name, { value, at });
  }
}

/** Removes a byte order mark. Invalid bytes are tolerated, because comments in other encodings are common. */
function decode({ file, bytes }: EnvFile): string {
  if ((bytes[0] === 0xff && bytes[1] === 0xfe) || (bytes[0] === 0xfe && bytes[1] === 0xff))
    throw new ComposeError('the file is encoded as UTF-16: save it as UTF-8', { file, line: 1 });
  return new TextDecoder().decode(bytes);
}

function rawAssignment(scanner: Scanner): [name: string, value?: string] {
  const { at } = scanner;
  const [name = '', ...value] = scanner.take(REST_OF_LINE).replace(/\r$/, '').split('=');
  if (/[ \t]/.test(name)) throw new ComposeError('a variable name cannot contain a space: write NAME=value', at);
  return value.length > 0 ? [name, value.join('=')] : [name];
}

function assignment(scanner: Scanner, lookup: Lookup, reporter: Reporter): [name: string, value?: string] {
  const { at } = scanner;
  scanner.take(EXPORT);
  const name = scanner.take(NAME).trimEnd();
  const [odd] = NOT_IN_NAME.exec(name) ?? [];
  if (odd !== undefined)
    throw new ComposeError(`unexpected character ${JSON.stringify(odd)} in a variable name: write NAME=value`, at);
  if (scanner.take(/[=:]?/y) === '') return [name];
  scanner.take(BLANKS);
  if (scanner.char === "'") return [name, scanner.quoted()];
  const template =
    scanner.char === '"' ? unescape(scanner.quoted()) : scanner.take(REST_OF_LINE).split(' #', 1)[0]!.trimEnd();
  return [name, interpolate(template, lookup, at, reporter)];
}

const unescape = (text: string): string =>
  text.replace(/\\(?:0([0-3][0-7]{2})|([abfnrtv$\\]))/g, (_, octal?: string, char = '') =>
    octal === undefined ? ESCAPES[char]! : String.fromCharCode(Number.parseInt(octal, 8)),
  );

class Scanner {
  #index = 0;
  #line = 1;

  constructor(
    private readonly file: string,
    private readonly text: string,
  ) {}

  get char(): string | undefined {
    return this.text[this.#index];
  }

  get at(): Position {
    return { file: this.file, line: this.#line };
  }

  /** Consumes the match of a sticky pattern, if there is one. */
  take(pattern: RegExp): string {
    pattern.lastIndex = this.#index;
    const [found = ''] = pattern.exec(this.text) ?? [];
    return this.#advance(found.length);
  }

  /** Consumes a quoted value, which may span lines. Only the escape of the quote itself is resolved. */
  quoted(): string {
    const quote = this.char!;
    let end = this.#index + 1;
    while (end < this.text.length && this.text[end] !== quote) end += this.text[end] === '\\' ? 2 : 1;
    if (end >= this.text.length) throw new ComposeError(`unterminated quoted value: add the closing ${quote}`, this.at);
    const inner = this.#advance(end + 1 - this.#index).slice(1, -1);
    return inner.replace(/\\(.)/gs, (escape, char) => (char === quote ? quote : escape));
  }

  #advance(length: number): string {
    const passed = this.text.slice(this.#index, this.#index + length);
    this.#index += length;
    this.#line += passed.split('\n').length - 1;
    return passed;
  }
}

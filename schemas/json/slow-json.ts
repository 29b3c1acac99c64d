/**
 * A JSON parser that reports duplicate keys, preserves long numbers, and produces the error messages of Go's scanner.
 * It is about ten times slower than JSON.parse, so it runs only if that failed or may have lost data.
 */
import { wholeNumber } from './exact-number.js';

export interface ParsedText {
  value: unknown;
  /** The paths of duplicate keys, such as `spec.replicas`, each listed once. The last value wins. */
  duplicates: string[];
}

/** Malformed JSON; the message is Go's (`invalid character 'x' looking for beginning of value`). */
export class JsonSyntaxError extends SyntaxError {}

export const JSON_DEPTH_MAX = 10_000;
/** As in Kubernetes' decoder. Each path can be as long as the text. */
const duplicatesMax = 100;
const tooDeep = 'exceeded max depth';

export function parseSlowly(text: string): ParsedText {
  const parser = new Parser(text);
  return { value: withinStack(() => parser.document()), duplicates: [...parser.duplicates] };
}

/** Parses the value at offset `at` in a stream of JSON values. */
export function parseNextValue(text: string, at: number): ParsedText & { readonly end: number } {
  const parser = new Parser(text, at);
  const value = withinStack(() => parser.next());
  return { value, duplicates: [...parser.duplicates], end: parser.at };
}

function withinStack<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (error instanceof RangeError) throw new JsonSyntaxError(tooDeep); // The stack overflowed before the limit.
    throw error;
  }
}

/** Shorter numbers fit a double exactly. */
const LONG_NUMBER = /\d{16}/;

const mayBeRounded = (text: string): boolean => LONG_NUMBER.test(text);

/**
 * Like JSON.parse, but never rounds a number. Meant for short texts: the scan for long numbers adds a fifth to the
 * parsing time.
 */
export const parseExactly = (text: string): unknown =>
  mayBeRounded(text) ? parseSlowly(text).value : (JSON.parse(text) as unknown);

const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;

class Parser {
  readonly duplicates = new Set<string>();
  #at: number;
  #depth = 0;

  constructor(
    private readonly text: string,
    at = 0,
  ) {
    this.#at = at;
  }

  get at(): number {
    return this.#at;
  }

  next(): unknown {
    return this.#value('');
  }

  document(): unknown {
    const value = this.next();
    this.#space();
    if (this.#at < this.text.length) this.#invalid('after top-level value');
    return value;
  }

  #value(path: string): unknown {
    this.#space();
    const char = this.text[this.#at];
    if (char === '{') return this.#nested(() => this.#object(path));
    if (char === '[') return this.#nested(() => this.#array(path));
    if (char === '"') return this.#string();
    if (char === 't') return this.#literal('true', true);
    if (char === 'f') return this.#literal('false', false);
    if (char === 'n') return this.#literal('null', null);
    if (char !== undefined && /[-0-9]/.test(char)) return this.#number();
    return this.#invalid('looking for beginning of value');
  }

  #nested<T>(parse: () => T): T {
    if (++this.#depth > JSON_DEPTH_MAX) throw new JsonSyntaxError(tooDeep);
    this.#at++;
    this.#space();
    const value = parse();
    this.#depth--;
    return value;
  }

  #object(path: string): Record<string, unknown> {
    const object: Record<string, unknown> = {};
    if (this.#take('}')) return object;
    for (;;) {
      this.#space();
      if (this.text[this.#at] !== '"') this.#invalid('looking for beginning of object key string');
      const key = this.#string();
      const inner = path ? `${path}.${key}` : key;
      if (Object.hasOwn(object, key) && this.duplicates.size < duplicatesMax) this.duplicates.add(inner);
      this.#space();
      if (!this.#take(':')) this.#invalid('after object key');
      const value = this.#value(inner);
      if (key !== '__proto__') object[key] = value;
      else Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
      this.#space();
      if (this.#take('}')) return object;
      if (!this.#take(',')) this.#invalid('after object key:value pair');
    }
  }

  #array(path: string): unknown[] {
    const list: unknown[] = [];
    if (this.#take(']')) return list;
    for (;;) {
      list.push(this.#value(`${path}[${list.length}]`));
      this.#space();
      if (this.#take(']')) return list;
      if (!this.#take(',')) this.#invalid('after array element');
    }
  }

  #string(): string {
    const start = this.#at++;
    for (;;) {
      const char = this.text[this.#at];
      if (char === undefined || char < ' ') this.#invalid('in string literal');
      this.#at++;
      if (char === '"') return JSON.parse(this.text.slice(start, this.#at)) as string;
      if (char === '\\') this.#escape();
    }
  }

  #escape(): void {
    const char = this.text[this.#at];
    if (char === undefined || !'"\\/bfnrtu'.includes(char)) this.#invalid('in string escape code');
    this.#at++;
    if (char !== 'u') return;
    for (let digit = 0; digit < 4; digit++, this.#at++)
      if (!/[0-9a-fA-F]/.test(this.text[this.#at] ?? '')) this.#invalid('in \\u hexadecimal character escape');
  }

  #literal<T>(word: string, value: T): T {
    for (let index = 0; index < word.length; index++, this.#at++) {
      const char = word[index]!;
      if (this.text[this.#at] !== char) this.#invalid(`in literal ${word} (expecting ${goQuote(char)})`);
    }
    return value;
  }

  #number(): unknown {
    const start = this.#at;
    this.#take('-');
    if (!this.#take('0') && !this.#digits()) this.#invalid('in numeric literal');
    const integer = this.#at;
    if (this.#take('.') && !this.#digits()) this.#invalid('after decimal point in numeric literal');
    if (this.#take('e') || this.#take('E')) {
      if (!this.#take('+')) this.#take('-');
      if (!this.#digits()) this.#invalid('in exponent of numeric literal');
    }
    const text = this.text.slice(start, this.#at);
    return integer === this.#at ? wholeNumber(text) : Number(text);
  }

  #digits(): boolean {
    const start = this.#at;
    while (isDigit(this.text.charCodeAt(this.#at))) this.#at++;
    return this.#at > start;
  }

  #take(char: string): boolean {
    if (this.text[this.#at] !== char) return false;
    this.#at++;
    return true;
  }

  #space(): void {
    while (' \t\r\n'.includes(this.text[this.#at] ?? 'x')) this.#at++;
  }

  #invalid(context: string): never {
    const char = this.text[this.#at];
    if (char === undefined) throw new JsonSyntaxError('unexpected end of JSON input');
    throw new JsonSyntaxError(`invalid character ${goQuote(char)} ${context}`);
  }
}

function goQuote(char: string): string {
  if (char === "'") return "'\\''";
  if (char === '"') return `'"'`;
  const code = char.charCodeAt(0);
  if (code < 0x20 && !'\n\r\t\b\f'.includes(char)) return `'\\x${code.toString(16).padStart(2, '0')}'`;
  return `'${JSON.stringify(char).slice(1, -1)}'`;
}

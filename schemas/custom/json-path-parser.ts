/**
 * Parses the JSONPath dialect of kubectl and printer columns. Templates with literal text and `range` are not
 * supported.
 */

export type PathStep =
  | { readonly kind: 'field'; readonly name: string }
  | { readonly kind: 'wildcard' | 'recursive' }
  /** Without `end`, the slice extends to the last item. Negative indexes count from the end. */
  | { readonly kind: 'slice'; readonly start: number; readonly end: number | undefined; readonly step: number }
  | { readonly kind: 'union'; readonly paths: readonly JsonPath[] }
  | { readonly kind: 'filter'; readonly left: JsonPath; readonly operator: string; readonly right: JsonPath }
  | { readonly kind: 'constant'; readonly value: string | number | boolean };

export type JsonPath = readonly PathStep[];

class PathSyntaxError extends Error {}

/** The maximum nesting of filters. */
const DEPTH_MAX = 8;

/** Returns undefined for a path that Kubernetes cannot parse either. */
export function parseJsonPath(text: string): JsonPath | undefined {
  try {
    return new Parser(text, 0).parse();
  } catch (error) {
    if (error instanceof PathSyntaxError) return undefined;
    throw error;
  }
}

class Parser {
  #at = 0;
  readonly #steps: PathStep[] = [];

  constructor(
    private readonly text: string,
    private readonly depth: number,
  ) {
    if (depth > DEPTH_MAX) throw new PathSyntaxError();
  }

  parse(): JsonPath {
    while (this.#at < this.text.length) this.#step();
    return this.#steps;
  }

  #step(): void {
    if (this.#take(/\[\?\(/y)) return this.#filter();
    if (this.#take(/\.\./y)) return this.#recursive();
    if (this.#take(/[ @$]/y)) return;
    if (this.#take(/\./y)) return this.#field();
    const inBrackets = this.#take(/\[([^\]\n]*)\]/y);
    if (inBrackets) return this.#brackets(inBrackets[1]!);
    const quoted = this.#take(/"((?:[^"\\\n]|\\.)*)"|'((?:[^'\\\n]|\\.)*)'/y);
    if (quoted) return this.#constant(unescapeText(quoted[1] ?? quoted[2]!));
    const word = this.#take(/[+-]?\d[\d.]*|true|false/y)?.[0];
    if (word === undefined) throw new PathSyntaxError();
    this.#constant(word === 'true' || (word !== 'false' && Number(word)));
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.text);
    if (match) this.#at = pattern.lastIndex;
    return match;
  }

  #inner(text: string): JsonPath {
    return new Parser(text, this.depth + 1).parse();
  }

  #constant(value: string | number | boolean): void {
    if (Number.isNaN(value)) throw new PathSyntaxError();
    this.#steps.push({ kind: 'constant', value });
  }

  #field(): void {
    const name = this.#take(/(?:\\[^]|[^\\ \t\r\n.,[\]$@{}])*/y)![0];
    this.#steps.push(name === '*' ? { kind: 'wildcard' } : { kind: 'field', name: name.replaceAll('\\', '') });
  }

  #recursive(): void {
    if (this.#steps.at(-1)?.kind === 'recursive') throw new PathSyntaxError();
    this.#steps.push({ kind: 'recursive' });
    if (/[\p{L}\d_]/uy.test(this.text.slice(this.#at, this.#at + 2))) this.#field();
  }

  #brackets(text: string): void {
    const parts = text.split(',');
    if (parts.length > 1) {
      this.#steps.push({ kind: 'union', paths: parts.map((part) => this.#inner(`[${part.trim()}]`)) });
      return;
    }
    const key = /^'([^']*)'$/.exec(text)?.[1];
    if (key !== undefined) this.#steps.push(...this.#inner(`.${key}`));
    else this.#steps.push(sliceOf(text === '*' ? ':' : text));
  }

  #filter(): void {
    const match = this.#take(/((?:[^"')\n]|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')*)\)\]/y);
    if (!match) throw new PathSyntaxError();
    const [, left = match[1]!, operator = '', right = ''] = /^([^!<>=]+)([!<>=]{1,64})(.+)$/.exec(match[1]!) ?? [];
    this.#steps.push({ kind: 'filter', left: this.#inner(left), operator, right: this.#inner(right) });
  }
}

const unescapeText = (text: string): string => text.replaceAll(/\\(.)/g, '$1');

function sliceOf(text: string): PathStep {
  const match = /^(-?\d*)(?::(-?\d*))?(?::(-?\d*))?$/.exec(text);
  if (!match) throw new PathSyntaxError();
  const [, start = '', end, step = ''] = match;
  const isSingle = end === undefined; // The slice for index -1 extends to the end of the list.
  const last = isSingle ? Number(start) + 1 || undefined : end === '' ? undefined : Number(end);
  return { kind: 'slice', start: Number(start), end: last, step: step === '' ? 1 : Number(step) };
}

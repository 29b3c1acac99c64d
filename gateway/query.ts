/** The query part of a request, and the option values that verbs read from it. */
import { BadRequestError } from '../schemas/errors.js';
import { integerError, parseInteger } from '../schemas/go/numbers.js';
import { escapeError, unescapeText } from '../schemas/go/url-escapes.js';

/** Any int64 is accepted. Larger ones are clamped to this, which no count or time reaches, so that they stay exact. */
const INTEGER_MAX = 999_999_999_999_999;
const EMPTY: ReadonlyMap<string, string> = new Map();

function decoded(text: string): string {
  if (!text.includes('%') && !text.includes('+')) return text;
  // Go skips such a parameter. Skipping a selector would widen the request, so it is refused.
  if (escapeError(text)) throw new BadRequestError(`invalid URL escape ${JSON.stringify(text)}`);
  return unescapeText(text.replaceAll('+', ' '));
}

/** First value of each parameter; `all` has them all where one is repeated (exec's `command`). */
export class Query {
  readonly #first: ReadonlyMap<string, string>;
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
    this.#first = text === '' ? EMPTY : Query.#parse(text);
  }

  static #parse(text: string): Map<string, string> {
    const values = new Map<string, string>();
    for (const [name, value] of Query.#pairs(text)) if (!values.has(name)) values.set(name, value);
    return values;
  }

  static *#pairs(text: string): Generator<[string, string]> {
    for (const pair of text.split('&')) {
      if (pair === '') continue;
      const equals = pair.indexOf('=');
      if (equals < 0) yield [decoded(pair), ''];
      else yield [decoded(pair.slice(0, equals)), decoded(pair.slice(equals + 1))];
    }
  }

  /** '' where absent: Kubernetes makes no difference. */
  get(name: string): string {
    return this.#first.get(name) ?? '';
  }

  has(name: string): boolean {
    return this.#first.has(name);
  }

  all(name: string): string[] {
    return [...Query.#pairs(this.#text)].filter(([key]) => key === name).map(([, value]) => value);
  }

  /** As Kubernetes reads booleans in a query: present and neither `false` nor `0` is true. Undefined where absent. */
  boolean(name: string): boolean | undefined {
    const value = this.#first.get(name);
    if (value === undefined) return undefined;
    return value !== '0' && value.toLowerCase() !== 'false';
  }

  /** Undefined where absent or empty. Throws BadRequestError in Go's words. */
  integer(name: string): number | undefined {
    const value = this.#first.get(name);
    if (!value) return undefined;
    const integer = parseInteger(value);
    if (integer === undefined) throw new BadRequestError(integerError('ParseInt', value));
    return Math.max(-INTEGER_MAX, Math.min(INTEGER_MAX, Number(integer)));
  }
}

const QUERIES_REMEMBERED = 512;
const QUERY_LENGTH_MAX = 200;

const known = new Map<string, Query>();

/** The same for the same text, mostly: a client's writes have the same options. Throws BadRequestError. */
export function queryOf(text: string): Query {
  let query = known.get(text);
  if (query) return query;
  query = new Query(text);
  if (text.length <= QUERY_LENGTH_MAX) {
    if (known.size >= QUERIES_REMEMBERED) known.clear(); // Clients choose the text: never let it grow.
    known.set(text, query);
  }
  return query;
}

/** Splits a request target at its first question mark. */
export function splitTarget(target: string): { path: string; query: string } {
  const mark = target.indexOf('?');
  return mark < 0 ? { path: target, query: '' } : { path: target.slice(0, mark), query: target.slice(mark + 1) };
}

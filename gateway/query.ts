/** Parses a request's query string into the values that verbs read. */
import { BadRequestError } from '../schemas/errors.js';
import { integerError, parseInteger } from '../schemas/go/numbers.js';
import { escapeError, unescapeText } from '../schemas/go/url-escapes.js';
import { parseDurationNanos } from '../schemas/go/duration.js';

/** Any int64 is accepted, but clamped to this magnitude so that it stays exact. No real count or time is this large. */
const INTEGER_MAX = 999_999_999_999_999;
const EMPTY: ReadonlyMap<string, string> = new Map();

function decodeComponent(text: string): string {
  if (!text.includes('%') && !text.includes('+')) return text;
  // Go skips such a parameter. Skipping a selector would widen the request, so it is rejected instead.
  if (escapeError(text)) throw new BadRequestError(`invalid URL escape ${JSON.stringify(text)}`);
  return unescapeText(text.replaceAll('+', ' '));
}

/** `get` returns a parameter's first value, and `all` every value of a repeated one, such as exec's `command`. */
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
      if (equals < 0) yield [decodeComponent(pair), ''];
      else yield [decodeComponent(pair.slice(0, equals)), decodeComponent(pair.slice(equals + 1))];
    }
  }

  /** Returns '' if the parameter is absent, which Kubernetes treats the same as empty. */
  get(name: string): string {
    return this.#first.get(name) ?? '';
  }

  names(): string[] {
    return [...this.#first.keys()];
  }

  has(name: string): boolean {
    return this.#first.has(name);
  }

  all(name: string): string[] {
    return [...Query.#pairs(this.#text)].filter(([key]) => key === name).map(([, value]) => value);
  }

  /** As in Kubernetes, every value except `false` and `0` is true. Returns undefined if the parameter is absent. */
  boolean(name: string): boolean | undefined {
    const value = this.#first.get(name);
    if (value === undefined) return undefined;
    return value !== '0' && value.toLowerCase() !== 'false';
  }

  /** Returns undefined if the parameter is absent or empty. Throws BadRequestError with Go's message. */
  integer(name: string): number | undefined {
    const value = this.#first.get(name);
    if (!value) return undefined;
    const integer = parseInteger(value);
    if (integer === undefined) throw new BadRequestError(integerError('ParseInt', value));
    return Math.max(-INTEGER_MAX, Math.min(INTEGER_MAX, Number(integer)));
  }
}

/** The client enforces its `timeout` itself. Throws BadRequestError if it is no duration. */
export function checkTimeout(query: Query): void {
  const text = query.get('timeout');
  const parsed = text === '' ? undefined : parseDurationNanos(text);
  if (typeof parsed === 'string') throw new BadRequestError(`invalid timeout specified in the request URL - ${parsed}`);
}

const CACHED_QUERIES_MAX = 512;
const QUERY_LENGTH_MAX = 200;

const known = new Map<string, Query>();

/** Parses with a cache, because a client's writes usually repeat the same options. Throws BadRequestError. */
export function queryOf(text: string): Query {
  let query = known.get(text);
  if (query) return query;
  query = new Query(text);
  if (text.length <= QUERY_LENGTH_MAX) {
    if (known.size >= CACHED_QUERIES_MAX) known.clear(); // The client controls the keys, so the cache must be bounded.
    known.set(text, query);
  }
  return query;
}

/** Splits a request target at its first question mark. */
export function splitTarget(target: string): { path: string; query: string } {
  const mark = target.indexOf('?');
  return mark < 0 ? { path: target, query: '' } : { path: target.slice(0, mark), query: target.slice(mark + 1) };
}

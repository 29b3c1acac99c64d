import type { Meter } from '../values/meter.js';
import { Finder } from './finder.js';
import { parseRegex } from './parse.js';
import { compileRegex } from './program.js';
import { PatternError } from './syntax.js';
import { Tester } from './tester.js';

/** The total size of all cached patterns, in instructions plus characters: about 10 MB. */
const CACHE_SIZE_MAX = 200_000;
const cache = new Map<string, Pattern>();
let cacheSize = 0;

function addToCache(text: string, pattern: Pattern): void {
  cache.set(text, pattern);
  cacheSize += pattern.size;
  for (const [oldest, { size }] of cache) {
    if (cacheSize <= CACHE_SIZE_MAX) return;
    cache.delete(oldest);
    cacheSize -= size;
  }
}

/**
 * A regular expression in RE2 syntax that matches in linear time. Use it for every pattern that comes from a client:
 * JavaScript's RegExp can backtrack almost forever on 30 characters of input. Compiled patterns are cached by their
 * source text.
 */
export class Pattern {
  private readonly tester: Tester;
  private readonly finder: Finder;
  readonly size: number;

  private constructor(text: string, meter: Meter | undefined) {
    const program = compileRegex(parseRegex(text), text, meter);
    this.tester = new Tester(program);
    this.finder = new Finder(program);
    this.size = program.instructions.length + text.length + 100;
  }

  /** Throws PatternError, with Go's message. */
  static of(text: string, meter?: Meter): Pattern {
    const found = cache.get(text);
    if (found) return found;
    meter?.charge(text.length);
    const pattern = new Pattern(text, meter);
    addToCache(text, pattern);
    return pattern;
  }

  /** Whether the text contains a match. */
  test(text: string, meter?: Meter): boolean {
    return this.tester.test(text, meter);
  }

  /** Returns up to `limit` non-overlapping matches, from left to right. */
  find(text: string, limit: number, meter: Meter): string[] {
    const found: string[] = [];
    let at = 0;
    let lastEnd = -1;
    while (found.length < limit && at <= text.length) {
      const match = this.finder.find(text, at, meter);
      if (!match) break;
      const [start, end] = match;
      // Go skips an empty match right after another match.
      if (end > start || start !== lastEnd) found.push(text.slice(start, end));
      lastEnd = end;
      at = end > start ? end : end + (text.codePointAt(end)! > 0xffff ? 2 : 1);
    }
    return found;
  }
}

/** Returns Go's error message for an invalid pattern, or undefined for a valid one. */
export function findPatternError(text: string): string | undefined {
  try {
    Pattern.of(text);
    return undefined;
  } catch (error) {
    if (error instanceof PatternError) return error.message;
    throw error;
  }
}

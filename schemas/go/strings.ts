/** White space as Go defines it. Unlike JavaScript's, it includes U+0085 and excludes U+FEFF. */

const SPACES = /\p{White_Space}+/u;

/** `\s` in Go's regular expressions, for use inside a character class. */
export const REGEXP_SPACE = '\\t\\n\\f\\r ';

/** Go's `strings.TrimSpace`. */
export function trimSpace(text: string): string {
  let [start, end] = [0, text.length];
  while (start < end && SPACES.test(text[start]!)) start++;
  while (end > start && SPACES.test(text[end - 1]!)) end--;
  return text.slice(start, end);
}

/** Go's `strings.Fields`. */
export const splitFields = (text: string): string[] => text.split(SPACES).filter((field) => field !== '');

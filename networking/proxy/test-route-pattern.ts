/** Matches the pattern of a route, which any team can write, with a bound on the work. */
import { findPatternError, Pattern } from '../../schemas/cel/regex/pattern.js';

/** Far less than a second. */
const BACKTRACKING_STEPS_MAX = 1e8;

/** Throws for a pattern that needs backtracking, such as one with a lookahead, unless it is certain to be quick. */
export function testRoutePattern(source: string, text: string, ignoresCase = false): boolean {
  const linear = ignoresCase ? `(?i)${source}` : source;
  if (findPatternError(linear) === undefined) return Pattern.of(linear).test(text);
  if (backtrackingStepsOf(source, text.length + 1) > BACKTRACKING_STEPS_MAX)
    throw new Error(
      `cannot trace this URL: the pattern ${JSON.stringify(source)} of its host may take too long to match`,
    );
  return new RegExp(source, ignoresCase ? 'i' : '').test(text);
}

/** An upper bound. Escapes are not parsed, so a literal `*` counts as a repetition too. */
function backtrackingStepsOf(source: string, positions: number): number {
  const loops = source.split(/[*+{]/).length - 1;
  const choices = source.split(/\||(?<!\()\?|\\\(\?/).length - 1;
  if (/\{\d{3}/.test(source) || (/\)[*+{]/.test(source) && loops + choices > 1)) return Number.POSITIVE_INFINITY;
  return source.length * positions ** (loops + 1) * 2 ** choices;
}

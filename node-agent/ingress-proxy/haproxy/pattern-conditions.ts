/** Users' regular expressions are matched by lua/patterns.lua, because HAProxy's own `-m reg` has no useful bound. */
import { errorResponseRule, hexOf, isSet, quoted } from './config-text.js';
import { stepCostOf } from './pattern-cost.js';

type PatternMode = 'search' | 'start' | 'start_any_case';

/** `sanitizeTable` has refused the patterns without a bound. One would exceed any budget. */
export const costText = (pattern: string): string => (stepCostOf(pattern) ?? [1e9, 0, 0]).join('_');

/** `txn.undecided` stays set if the match does not finish. No further pattern is then tried. */
export function patternCondition(sample: string, mode: PatternMode, pattern: string): string {
  // `.*` at either end changes only the cost of a search.
  const source = (mode === 'search' ? pattern.replaceAll(/^\.\*(?![+?])|(?<!\\)\.\*$/g, '') : pattern) || '^';
  const result = `${sample},set-var(txn.undecided),lua.matches(${mode},${costText(source)},${hexOf(source)}),unset-var(txn.undecided)`;
  // Never run, since the variable is not set. HAProxy rejects the line if the pattern is invalid.
  const syntaxCheck = `!{ var(txn.none) -m reg -- ${quoted(`(?:${pattern})`)} }`;
  return `!${isSet('undecided')} { ${quoted(result)} -m int 1 } ${syntaxCheck}`;
}

/** Must follow the conditions. Otherwise a guarded path's request could go to a later, open rule. */
export const REFUSE_UNDECIDED = `${errorResponseRule(503, 'costly-pattern', 'The regular expressions of this host take too long for this request.')} if ${isSet('undecided')}`;

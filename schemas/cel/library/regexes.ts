import { Pattern } from '../regex/pattern.js';
import { PatternError } from '../regex/syntax.js';
import { Failure } from '../values/failure.js';
import { ItemList } from '../values/list-value.js';
import type { Meter } from '../values/meter.js';
import { regexCost } from './costs.js';
import type { Definition } from './overload.js';

/** Throws a Failure for a pattern that RE2 rejects. */
function patternOf(text: string, meter: Meter, prefix = ''): Pattern {
  try {
    return Pattern.of(text, meter);
  } catch (error) {
    if (error instanceof PatternError) throw new Failure(prefix + error.message);
    throw error;
  }
}

function findAll(text: string, pattern: string, limit: bigint, meter: Meter): string[] {
  const max = limit < 0n ? Number.POSITIVE_INFINITY : Number(limit);
  return patternOf(pattern, meter, 'Illegal regex: ').find(text, max, meter);
}

const matches: Definition[1] = ([text, pattern], meter) => patternOf(pattern, meter).test(text, meter);
const finding = regexCost((call) => ({ min: 0, max: call.size(0).max }));

export const regexFunctions: readonly Definition[] = [
  // Kubernetes' estimate ignores this overload.
  ['matches(string, string): bool', matches, { ...regexCost(), estimated: () => 1 }],
  ['string matches(string): bool', matches, regexCost()],
  ['string find(string): string', ([text, pattern], meter) => findAll(text, pattern, 1n, meter)[0] ?? '', finding],
  [
    'string findAll(string): list(string)',
    ([text, pattern], meter) => new ItemList(findAll(text, pattern, -1n, meter)),
    finding,
  ],
  [
    'string findAll(string, int): list(string)',
    ([text, pattern, limit], meter) => new ItemList(findAll(text, pattern, limit, meter)),
    finding,
  ],
];

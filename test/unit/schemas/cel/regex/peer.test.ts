import test from 'ava';
import { RE2JS } from 're2js';
import { Pattern, findPatternError } from '../../../../../schemas/cel/regex/pattern.js';
import { picksFor } from '../../../../reference/oracle/kubernetes/mechanism.js';
import { somePattern, someTexts } from '../../../../reference/oracle/kubernetes/questions/patterns.js';

const CASES = 5_000;
/** Go supports these class names since 1.25. */
const onlyGo = /\\p\{(ASCII|greek|Decimal-Number)\}/;

function peer(pattern: string): RE2JS | undefined {
  try {
    return RE2JS.compile(pattern);
  } catch {
    return undefined;
  }
}

test('random patterns are accepted and match exactly as in RE2JS', (t) => {
  const different: string[] = [];
  for (let seed = 0; seed < CASES; seed++) {
    const pick = picksFor(seed, 'a peer');
    const pattern = somePattern(pick);
    if (onlyGo.test(pattern)) continue;
    const theirs = peer(pattern);
    const why = findPatternError(pattern);
    if ((why === undefined) !== (theirs !== undefined)) different.push(`${JSON.stringify(pattern)}: ${why ?? 'taken'}`);
    else if (theirs)
      for (const text of someTexts(pick))
        if (Pattern.of(pattern).test(text) !== theirs.matcher(text).find())
          different.push(`${JSON.stringify(pattern)} in ${JSON.stringify(text)}`);
  }
  t.deepEqual(different.slice(0, 20), []);
});

import test from 'ava';
import { Pattern, findPatternError } from '../../../../../schemas/cel/regex/pattern.js';
import { Meter } from '../../../../../schemas/cel/values/meter.js';
import { fc } from '../../../../harness/fast-check.js';

/**
 * Patterns on which JavaScript and RE2 agree: both prefer the first alternative, and the longest or shortest repetition
 * that produces a match.
 */
const safe = fc.letrec<{ whole: string; atom: string }>((tie) => ({
  atom: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom('a', 'b', 'c', '.', '[ab]', '[^a]', '\\w', '\\d', '\\x61', '(?:)', '^', '$', '\\b'),
    fc.tuple(tie('whole'), tie('whole')).map(([a, b]) => `(${a}|${b})`),
    tie('whole').map((inner) => `(?:${inner})`),
  ),
  whole: fc
    .array(
      fc.tuple(tie('atom'), fc.constantFrom('', '', '', '*', '+', '?', '*?', '+?', '??', '{2}', '{1,3}', '{2,}?')),
      {
        maxLength: 4,
      },
    )
    .map((parts) => parts.map(([atom, count]) => (/^(\^|\$|\\b)$/.test(atom) ? atom : atom + count)).join('')),
})).whole;

test('patterns match as in JavaScript for the syntax that both support', async (t) => {
  const texts = fc.string({ unit: fc.constantFrom('a', 'b', 'c', '1', ' '), maxLength: 12 });
  await fc.assert(
    fc.property(safe, texts, (pattern, text) => {
      const ours = Pattern.of(pattern);
      t.is(ours.test(text), new RegExp(pattern, 'u').test(text), `${pattern} in ${text}`);
    }),
    { numRuns: 1000 },
  );
});

test('patterns that cause catastrophic backtracking elsewhere run in linear time', (t) => {
  const text = `${'a'.repeat(20_000)}!`;
  for (const pattern of [
    '^(a+)+$',
    '^(a|a)*$',
    '^(a*)*b',
    '(x+x+)+y',
    '^(([a-z])+.)+[A-Z]([a-z])+$',
    '(.*)(.*)(.*)(.*)(.*)[^a!]',
  ]) {
    const meter = new Meter(1e9);
    t.false(Pattern.of(pattern).test(text, meter), pattern);
    t.deepEqual(Pattern.of(pattern).find(text, 10, meter), [], pattern);
    t.true(meter.cost < 1e7, `${pattern} costs ${meter.cost}`);
  }
});

test('RE2-specific syntax is supported', (t) => {
  const cases: readonly (readonly [pattern: string, good: string, bad: string])[] = [
    ['^\\pL+$', 'Aé漢', 'a1'],
    ['^\\p{Greek}$', 'λ', 'l'],
    ['^[[:alpha:]-]+$', 'a-Z', 'a_'],
    ['^[^[:^digit:]]$', '5', 'x'],
    ['(?i)^straße$', 'STRAßE', 'strasse'],
    ['(?s)^a.b$', 'a\nb', 'ab'],
    ['^a.b$', 'a😀b', 'a\nb'],
    ['(?m)^b$', 'a\nb', 'ab'],
    ['\\Ab\\z', 'b', 'b\n'],
    ['^(?P<name>a)(?:b)$', 'ab', 'aab'],
    ['^\\Q.*\\E$', '.*', 'ab'],
    ['^(?U)a+', 'a', 'b'],
    ['^\\x{1F600}$', '😀', 'x'],
    ['^[\\d\\-x]+$', '1-x', 'y'],
    ['^a{,2}$', 'a{,2}', 'aa'],
    ['^.{1000}$', 'x'.repeat(1000), 'x'.repeat(999)],
  ];
  for (const [pattern, good, bad] of cases) {
    t.true(Pattern.of(pattern).test(good), pattern);
    t.false(Pattern.of(pattern).test(bad), pattern);
  }
});

test('patterns that RE2 rejects fail with the Go error message', (t) => {
  const cases: Readonly<Record<string, string>> = {
    '(a': 'missing closing ): `(a`',
    'a)': 'unexpected ): `a)`',
    '[a': 'missing closing ]: `[a`',
    '*a': 'missing argument to repetition operator: `*`',
    'a**': 'invalid nested repetition operator: `**`',
    '[b-a]': 'invalid character class range: `b-a`',
    'a{1001}': 'invalid repeat count: `{1001}`',
    '(?:a{10}|b{2}){101}': 'invalid repeat count: `{101}`',
    '(?=a)': 'invalid or unsupported Perl syntax: `(?=`',
    '(a)\\1': 'invalid escape sequence: `\\1`',
    '\\p{Nobody}': 'invalid character class range: `\\p{Nobody}`',
    'a\\': 'trailing backslash at end of expression: ``',
  };
  for (const [pattern, detail] of Object.entries(cases))
    t.is(findPatternError(pattern), `error parsing regexp: ${detail}`, pattern);
  t.regex(findPatternError('('.repeat(2000)) ?? '', /expression nests too deeply/);
});

test('compiling is bounded and charged, also for groups that emit no instruction', (t) => {
  for (const inner of ['', 'a{0}', '(?i)', '|'])
    t.regex(findPatternError(`((((${inner}){1000}){1000}){1000}){1000}`) ?? '', /invalid repeat count/);
  for (const pattern of [`(${'()'.repeat(50_000)}){1000}`, `${'('.repeat(60)}${')+'.repeat(60)}`, '()'.repeat(1e6)])
    t.regex(findPatternError(pattern) ?? '', /expression too large/);
  const meter = new Meter(1e6);
  Pattern.of('(charged){1000}', meter);
  t.true(meter.cost > 1_000);
});

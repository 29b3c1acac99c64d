import test from 'ava';
import { compileScanner } from '../../../../../features/logs/archive/line-scanner.js';
import { findPatternError, Pattern } from '../../../../../schemas/cel/regex/pattern.js';
import { fc } from '../../../../harness/fast-check.js';
import { aRun, everything, numbered, startArchive } from './archive-stage.js';

const criText = (lines: readonly string[]) =>
  Buffer.from(lines.map((text) => `2026-01-01T00:00:00.000000000Z stdout F ${text}\n`).join(''));
const joined = (parts: readonly string[], maxLength: number) =>
  fc.array(fc.constantFrom(...parts), { maxLength }).map((all) => all.join(''));

test('skipping lines by their literals finds exactly the lines that the pattern matches', async (t) => {
  const parts = [
    'a',
    'B',
    'k',
    'é',
    'out',
    '0',
    ' ',
    '.',
    '*',
    '?',
    '+',
    '|',
    '(',
    ')',
    '^',
    '$',
    '[ab]',
    '{2}',
    '(?i)',
    '(?-i)',
    '\\b',
    '\\n',
  ];
  const patterns = fc.tuple(fc.constantFrom('', '(?i)'), joined(parts, 6)).map((both) => both.join(''));
  const texts = fc.array(joined(['a', 'A', 'b', 'B', 'K', '\u212a', 'é', 'É', 'out', '0', ' '], 5), { maxLength: 12 });
  await fc.assert(
    fc.property(patterns, texts, (pattern, lines) => {
      fc.pre(findPatternError(pattern) === undefined);
      const found = compileScanner({ ...everything, pattern })(criText(lines), 0).map(({ text }) => text);
      return JSON.stringify(found) === JSON.stringify(lines.filter((text) => Pattern.of(pattern).test(text)));
    }),
    { numRuns: 2_000 },
  );
  t.pass();
});

test('a pattern that makes backtracking engines hang is matched, and one with a huge automaton is stopped', (t) => {
  t.deepEqual(compileScanner({ ...everything, pattern: '^(a+)+$' })(criText([`${'a'.repeat(500_000)}!`]), 0), []);
  const coins = Array.from({ length: 50_000 }, (_, i) => (i * i * 31).toString(2).slice(-12)).join('');
  const scan = compileScanner({ ...everything, pattern: '1[01]{900}x*[a-z]' });
  t.throws(() => scan(criText([coins]), 0), { message: /too expensive/ });
});

test('the newest lines of many runs come in time order, within the time range', async (t) => {
  const stage = startArchive(t);
  const logs = [await stage.start(aRun('a')), await stage.start(aRun('b', { labels: { app: 'b' } }))];
  for (let i = 0; i < 6; i++) {
    logs[i % 2]!.write(numbered(3_000 * i, 3_000, ' '.repeat(200)));
    await stage.clock.advance(1_000);
  }
  await stage.archive.catchUp();
  const find = async (selection: object, count: number) => {
    const { items, isTruncated } = await stage.archive.newest({ ...everything, ...selection }, count, 1_000);
    return [items.map((item) => (item.kind === 'Line' ? item.text.trim() : item.kind)), isTruncated];
  };
  t.deepEqual(await find({}, 4_000), [numbered(14_000, 4_000), true]);
  t.deepEqual(await find({ until: '2026-01-01T00:00:02.000000000Z' }, 2), [numbered(5_998, 2), true]);
  t.deepEqual(await find({ pattern: 'line \\d?999 ', labelSelector: 'app=b' }, 9), [
    ['line 3999', 'line 4999', 'line 5999', 'line 9999'],
    false,
  ]);
  t.deepEqual(await find({ stream: 'stderr' }, 9), [[], false]);
});

test('a search stops at its deadline', async (t) => {
  const stage = startArchive(t);
  (await stage.start(aRun('a'))).write(numbered(0, 12_000, ' '.repeat(200)));
  await stage.archive.catchUp();
  const search = stage.archive.newest({ ...everything, pattern: 'absent' }, 10, 1_000);
  stage.clock.jump(1_001);
  await t.throwsAsync(search, { message: /deadline/ });
});

test("the runs of a pod share its namespace's UID, whichever learns it first", async (t) => {
  const stage = startArchive(t);
  const attempt = (id: string, namespaceUid?: string) => stage.start(aRun(id, { podUid: 'web', namespaceUid }));
  const visible = async () =>
    (await stage.archive.runs({ source: 'container', scope: { grants: [{ namespace: 'shop', uid: 'uid' }] } })).map(
      ({ id }) => id,
    );
  await attempt('first');
  t.deepEqual(await visible(), []);
  await attempt('second', 'uid');
  await attempt('third');
  t.deepEqual(await visible(), ['first', 'second', 'third']);
});

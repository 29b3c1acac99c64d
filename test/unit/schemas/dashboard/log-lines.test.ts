import test from 'ava';
import { LogTimeline, timelineLimits } from '../../../../schemas/dashboard/log-timeline.js';
import { parseStructuredLine } from '../../../../schemas/dashboard/structured-line.js';
import { parseStyledText, stripEscapes } from '../../../../schemas/dashboard/styled-text.js';
import { logTimeOf } from '../../../../schemas/logs/log-run.js';
import type { FoundLine } from '../../../../schemas/logs/log-search.js';
import { fc } from '../../../harness/fast-check.js';

const huesOf = (line: string) => parseStyledText(line).map(({ text, hue }) => `${text}:${hue ?? ''}`);

function aLine(pod: string, ms: number, more: Partial<FoundLine> = {}): FoundLine {
  const origin = { node: 'node-1', namespace: 'shop', pod, podUid: pod, container: 'main', attempt: 0 };
  return { kind: 'Line', ...origin, time: logTimeOf(ms), stream: 'stdout', text: `${pod}${ms}`, ...more };
}

test('basic, 256 and RGB colors become hues, and backgrounds, black and concealing change nothing', (t) => {
  t.deepEqual(huesOf('\x1b[31ma\x1b[mb\x1b[92mc\x1b[39md'), ['a:red', 'b:', 'c:green', 'd:']);
  t.deepEqual(huesOf('\x1b[38;5;226ma\x1b[38;2;10;20;250mb\x1b[38:2::0:200:200mc'), ['a:yellow', 'b:blue', 'c:cyan']);
  t.deepEqual(huesOf('\x1b[48;5;31ma\x1b[48;2;31;32;33mb\x1b[30;8;41mc'), ['a:', 'b:', 'c:']);
});

test('titles, hyperlinks and cursor movements are removed, and an unfinished sequence hides nothing', (t) => {
  t.is(stripEscapes('\x1b]0;title\x07a\x1b]8;;javascript:x\x1b\\b\x1b]8;;\x1b\\\x1b[2J\x1b[?25l\x1b(Bc'), 'abc');
  t.is(stripEscapes('a\x1b]0;the error'), 'a\x1b]0;the error');
});

test('the styled parts of any line are few, and add up to its text', async (t) => {
  const piece = fc.constantFrom('\x1b', '[', ']', '31', ';', 'm', '\x07', 'a', '\x1b[32mx', '\x1b[38;5m');
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 900, size: 'max' }), (pieces) => {
      const parts = parseStyledText(pieces.join(''));
      return parts.length <= 65 && parts.map(({ text }) => text).join('') === stripEscapes(pieces.join(''));
    }),
  );
  t.pass();
});

test('a JSON line is split into level, message and fields, and long IDs keep their digits', (t) => {
  t.deepEqual(parseStructuredLine('{"level":50,"msg":"failed","id":12345678901234567891,"user":{"a":null}}'), {
    level: 'error',
    message: 'failed',
    fields: [
      ['id', '12345678901234567891'],
      ['user', '{"a":null}'],
    ],
  });
  for (const text of ['{"a":', '{}', '[1]', 'plain']) t.is(parseStructuredLine(text), undefined);
});

test('lines that arrive in any batches end up in the order of their times, and equal times keep their order', async (t) => {
  await fc.assert(
    fc.property(fc.array(fc.array(fc.nat(20))), (batches) => {
      const timeline = new LogTimeline();
      const lines = batches.map((times) => times.map((ms) => aLine('a', ms)));
      for (const batch of lines) timeline.add(batch);
      const expected = lines.flat().sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
      t.true(
        expected.length === timeline.rows.length && expected.every((line, at) => line === timeline.rows[at]!.item),
      );
    }),
  );
});

test('a timeline drops its oldest lines at its limits of rows and characters', (t) => {
  const timeline = new LogTimeline();
  timeline.add(Array.from({ length: timelineLimits.rows + 5 }, (_, ms) => aLine('a', ms)));
  t.deepEqual([timeline.rows.length, timeline.rows[0]!.time], [timelineLimits.rows, logTimeOf(5)]);
  const text = 'x'.repeat(timelineLimits.characters / 4);
  timeline.add(Array.from({ length: 6 }, (_, at) => aLine('a', 100_000 + at, { text })));
  t.is(timeline.rows.length, 4);
});

test('a restart is marked once, and a repeated search adds only what each container has not delivered', (t) => {
  const timeline = new LogTimeline();
  timeline.add([
    aLine('a', 1),
    aLine('b', 2, { attempt: 3 }),
    aLine('a', 8, { attempt: 1 }),
    aLine('a', 9, { attempt: 1 }),
  ]);
  t.deepEqual(
    timeline.rows.map(({ isRestart }) => isRestart),
    [false, false, true, false],
  );
  t.deepEqual([aLine('a', 9), aLine('b', 3), aLine('c', 1), aLine('a', 10)].map(timeline.compileIsNew()), [
    false,
    true,
    true,
    true,
  ]);
});

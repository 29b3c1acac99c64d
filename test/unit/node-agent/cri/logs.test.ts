import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { createStreamPair } from '../../../../bus/memory-stream.js';
import { writeLog } from '../../../../node-agent/cri/logs.js';
import { decodeCri } from '../../../../node-agent/log-files/decode-cri.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import type { LogOptions } from '../../../../schemas/messages/node-link.js';
import { readAll } from '../../../contract/read-all.js';

const record = (text: string, tag = 'stdout F', second = 5) => `2026-01-02T03:04:0${second}.5Z ${tag} ${text}\n`;

/** `files` begin with the newest. */
async function logOf(t: ExecutionContext, files: readonly string[], options: Partial<LogOptions>): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'troupe-cri-log-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'main_0.log');
  for (const [n, text] of files.entries()) writeFileSync(n === 0 ? path : `${path}.${n}`, text);
  const [ours, theirs] = createStreamPair();
  const text = readAll(theirs);
  const source = {
    file: { path, format: 'cri', rotatedMax: 4 },
    clock: new SystemClock(),
    isLive: () => false,
  } as const;
  await writeLog(source, { follow: false, previous: false, timestamps: false, ...options }, ours);
  ours.close();
  return (await text).get(1) ?? '';
}

test('times get nine digits and UTC, further tags are dropped, and a damaged line is counted', (t) => {
  const lines = [
    '2026-01-02T03:04:05.123456789Z stdout F kept',
    '2026-01-02T03:04:05Z stderr P short',
    '\0\0\0',
    '2026-01-02T00:04:05.1234+05:30 stdout F:x ',
  ];
  const { text, hasPieces, invalidLines } = decodeCri(Buffer.from(`${lines.join('\n')}\n`));
  t.deepEqual(text.toString().split('\n'), [
    lines[0],
    '2026-01-02T03:04:05.000000000Z stderr P short',
    '2026-01-01T18:34:05.123400000Z stdout F ',
    '',
  ]);
  t.deepEqual([hasPieces, invalidLines], [true, 1]);
});

test('tailLines counts whole lines, across blocks and rotated files', async (t) => {
  const numbers = Array.from({ length: 20_000 }, (_, i) => String(i));
  const older = numbers.map((number) => record(number)).join('') + record('sp', 'stdout P');
  const files = [record('lit') + record('error', 'stderr F') + record('open', 'stdout P') + '2026-01', older];
  const lines = [...numbers, 'split', 'error', 'open'];
  for (const tailLines of [1, 2, 3, 4, 15_000, 20_003, 30_000])
    t.is(await logOf(t, files, { tailLines }), lines.slice(-tailLines).join('\n'), `${tailLines} lines`);
  t.is(await logOf(t, files, { tailLines: 2, stream: 'Stdout' }), 'split\nopen');
});

test('a split line has the time of its first piece', async (t) => {
  const files = [record('a', 'stdout P', 1) + record('b', 'stdout F', 3) + record('c', 'stdout F', 4)];
  t.is(
    await logOf(t, files, { sinceTime: '2026-01-02T03:04:02Z', timestamps: true }),
    '2026-01-02T03:04:04.500000000Z c\n',
  );
});

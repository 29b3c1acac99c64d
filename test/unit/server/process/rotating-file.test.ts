import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { expiredFiles, rotatedFileName } from '../../../../server/process/rotated-files.js';
import { type FileLimits, RotatingFile } from '../../../../server/process/rotating-file.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

async function aLog(t: ExecutionContext, limits: Partial<FileLimits> = {}) {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-rotating-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'logs', 'audit.log');
  const clock = new ManualClock();
  const lost: number[] = [];
  const log = new RotatingFile(
    file,
    { bytesMax: 0, oldFilesMax: 0, daysMax: 0, ...limits },
    { clock, lost: (lines) => void lost.push(lines), lossLine: (lines) => `lost ${lines}\n` },
  );
  await log.open();
  t.teardown(() => log.close());
  return { file, clock, log, lost, files: () => readdirSync(path.dirname(file)).sort() };
}

test('concurrent writes keep their order, and resolve once the lines are in the file', async (t) => {
  const { log, file } = await aLog(t);
  await Promise.all(['a\n', 'b\n', 'c\n'].map((line) => log.write(line)));
  t.is(readFileSync(file, 'utf8'), 'a\nb\nc\n');
});

test('a full file is renamed with a timestamp, and the number of old files is limited', async (t) => {
  const { log, clock, file, files } = await aLog(t, { bytesMax: 10, oldFilesMax: 1 });
  for (const line of ['first..\n', 'second.\n', 'third..\n']) {
    await log.write(line);
    await clock.advance(1000);
  }
  t.deepEqual(files(), ['audit-2026-01-01T00-00-02.000.log', 'audit.log']);
  t.is(readFileSync(file, 'utf8'), 'third..\n');
});

test('a line that exceeds the file size limit is written whole', async (t) => {
  const { log, clock, file, files } = await aLog(t, { bytesMax: 10 });
  await log.write('short\n');
  await clock.advance(1);
  await log.write(`${'x'.repeat(30)}\n`);
  t.is(files().length, 2);
  t.is(readFileSync(file, 'utf8').length, 31);
});

test('lines that could not be written are counted, and the loss is logged afterwards', async (t) => {
  const { log, clock, file, lost } = await aLog(t, { bytesMax: 10 });
  await log.write('first..\n');
  // A non-empty directory blocks the name of the rotated file.
  const inTheWay = rotatedFileName(file, clock.now());
  mkdirSync(inTheWay);
  writeFileSync(path.join(inTheWay, 'x'), '');
  await Promise.all([log.write('second.\n'), log.write('third..\n')]);
  t.is(lost.length, 2);
  rmSync(inTheWay, { recursive: true });
  await log.write('fourth.\n');
  t.is(readFileSync(file, 'utf8'), 'lost 2\nfourth.\n');
});

test('only rotated files beyond the count or age limit expire', (t) => {
  const now = Date.UTC(2026, 0, 10);
  const at = (day: number) => path.basename(rotatedFileName('audit.log', Date.UTC(2026, 0, day)));
  const names = [at(1), at(5), at(9), 'audit.log', 'audit-notes.log', 'other-2026-01-01T00-00-00.000.log'];
  t.deepEqual(expiredFiles(names, '/var/log/audit.log', { oldFilesMax: 0, daysMax: 7 }, now), [at(1)]);
  t.deepEqual(expiredFiles(names, '/var/log/audit.log', { oldFilesMax: 1, daysMax: 0 }, now), [at(5), at(1)]);
  t.deepEqual(expiredFiles(names, '/var/log/audit.log', { oldFilesMax: 0, daysMax: 0 }, now), []);
});

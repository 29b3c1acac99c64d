import { appendFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { HistoryFiles } from '../../../../../../features/monitoring/node/history/history-files.js';
import type { UsagePoint, UsageRecord } from '../../../../../../schemas/messages/history.js';

const START = 1_800_000_000;
const [HOUR, DAY] = [3_600, 86_400];

function newDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-history-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return directory;
}

const sample = (end: number, kib = 100): UsagePoint => [end, 15, 1_000, 67, kib, kib, 0, 0, 10, 20];
const recordOf = (...points: UsagePoint[]): UsageRecord => ({
  uid: 'u',
  namespace: 'n',
  pod: 'p',
  points,
  containers: [],
  restarts: [],
});

async function pointsOf(files: HistoryFiles): Promise<UsagePoint[]> {
  const points: UsagePoint[] = [];
  await files.read(0, START + 100 * DAY, (record) => points.push(...record.points));
  return points;
}

test('old samples are merged with their totals and maxima, and deleted after seven days', async (t) => {
  const files = new HistoryFiles(newDirectory(t));
  await files.append([recordOf(sample(START + 15, 100), sample(START + 30, 300))], (START + 30) * 1_000);
  await files.compact((START + 2 * HOUR) * 1_000);
  t.is((await pointsOf(files)).length, 2);
  for (const age of [4 * HOUR, 7 * DAY]) {
    await files.compact((START + age) * 1_000);
    t.deepEqual(await pointsOf(files), [[START + 30, 30, 2_000, 67, 200, 300, 0, 0, 20, 40]]);
  }
  await files.compact((START + 7 * DAY + 2 * HOUR) * 1_000);
  t.deepEqual(await pointsOf(files), []);
});

test('a block that a crash cut short hides neither earlier nor later samples', async (t) => {
  const directory = newDirectory(t);
  await new HistoryFiles(directory).append([recordOf(sample(START + 15))], (START + 15) * 1_000);
  appendFileSync(path.join(directory, readdirSync(directory)[0]!), Buffer.from([0, 0, 1, 0, 31, 139]));
  const restarted = new HistoryFiles(directory);
  await restarted.append([recordOf(sample(START + 60))], (START + 60) * 1_000);
  t.deepEqual(await pointsOf(restarted), [sample(START + 15), sample(START + 60)]);
});

test('the oldest hours are deleted when the budget is exceeded', async (t) => {
  const files = new HistoryFiles(newDirectory(t), 2 * 4_096);
  const times = [0, 1, 2].map((hours) => START + hours * HOUR + 15);
  for (const time of times) await files.append([recordOf(sample(time))], time * 1_000);
  await files.compact(times[2]! * 1_000);
  t.deepEqual(await pointsOf(files), [sample(times[1]!), sample(times[2]!)]);
});

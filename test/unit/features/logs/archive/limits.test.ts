import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { Evictor } from '../../../../../node-agent/housekeeping/evictor.js';
import type { Shortage } from '../../../../../node-agent/housekeeping/thresholds.js';
import { collectorPathsOf } from '../../../../../features/logs/archive/store/collector-files.js';
import { type ArchiveStage, aRun, DAY_MS, everything, numbered, startArchive } from './archive-stage.js';

const MB = 1024 ** 2;
/** About 0.5 MB that does not compress. */
const noise = (seed: number) =>
  Array.from({ length: 500 }, (_, i) =>
    createHash('shake128', { outputLength: 1_000 }).update(`${seed} ${i}`).digest('base64'),
  );
const bytesIn = ({ directory }: ArchiveStage) =>
  readdirSync(directory).reduce((sum, name) => sum + statSync(path.join(directory, name)).size, 0);

test("a flood loses its own oldest lines, which are counted, and nobody else's", async (t) => {
  const stage = startArchive(t, 4 * MB);
  (await stage.start(aRun('quiet'))).write(numbered(0, 100));
  const flood = await stage.start(aRun('flood'));
  for (let i = 0; i < 16; i++) {
    flood.write(noise(i));
    await stage.archive.catchUp();
    t.true(bytesIn(stage) <= 4 * MB);
  }
  await stage.restart();
  t.like(await stage.readAll('quiet'), { texts: numbered(0, 100), gaps: [] });
  const { texts, gaps } = await stage.readAll('flood');
  t.like(gaps, [{ reason: 'budget', lines: 16 * 500 - texts.length }]);
  t.is(texts.at(-1), noise(15).at(-1));
});

test('the pods of one workload count as one writer, however small each is', async (t) => {
  const stage = startArchive(t, 4 * MB);
  (await stage.start(aRun('steady'))).write([...noise(100), ...noise(101)]);
  for (let i = 0; i < 10; i++) {
    (await stage.start(aRun(`job-${i}`, { owners: [{ kind: 'CronJob', name: 'flood' }] }))).write(noise(i));
    await stage.archive.release(`job-${i}`);
  }
  const { texts, gaps } = await stage.readAll('steady');
  t.deepEqual([texts.length, gaps], [1_000, []]);
  t.like(await stage.readAll('job-0'), { texts: [], gaps: [{ reason: 'budget', lines: 500 }] });
});

test('runs beyond the limit on their number are forgotten, and their lines stay counted in a gap', async (t) => {
  const stage = startArchive(t, 10 * 16 * 1024);
  for (let i = 0; i < 14; i++) {
    (await stage.start(aRun(`job-${i}`))).write(['one', 'two']);
    await stage.archive.release(`job-${i}`);
  }
  await stage.clock.advance(45_000);
  const { items } = await stage.archive.newest(everything, 100, 1_000);
  t.true((await stage.archive.runs()).length <= 10);
  t.is(
    items.reduce((sum, item) => sum + (item.kind === 'Gap' ? item.lines! : 1), 0),
    28,
  );
  const other = { source: 'container', scope: { grants: [{ namespace: 'shop', uid: 'another' }] } } as const;
  t.deepEqual((await stage.archive.newest(other, 100, 1_000)).items, []);
});

test('lines expire after the retention, and so does the run of a removed container', async (t) => {
  const stage = startArchive(t);
  const [running, removed] = [await stage.start(aRun('running')), await stage.start(aRun('removed'))];
  for (const log of [running, removed]) log.write(['old']);
  await stage.archive.release('removed');
  await stage.archive.catchUp();
  await stage.restart(() => stage.clock.jump(6 * DAY_MS));
  running.write(['new']);
  await stage.clock.advance(1);
  t.deepEqual((await stage.readAll('removed')).texts, ['old']);
  await stage.restart(() => stage.clock.jump(2 * DAY_MS));
  await stage.clock.advance(1);
  t.like(await stage.readAll('running'), { texts: ['new'], gaps: [{ reason: 'retention', lines: 1 }] });
  t.deepEqual(
    readdirSync(stage.directory).filter((name) => name.startsWith('removed')),
    [],
  );
});

test('a purge leaves no copy of the lines, which do not come back after a restart', async (t) => {
  const stage = startArchive(t);
  const [leaky, other] = [await stage.start(aRun('leaky')), await stage.start(aRun('other'))];
  leaky.write(['password one']);
  await stage.archive.catchUp();
  leaky.write(['password two']);
  other.write(['harmless']);
  t.deepEqual(await stage.archive.purge({ ...everything, pods: ['leaky'] }), { runs: 1, lines: 2 });
  t.deepEqual(
    readdirSync(stage.directory).filter((name) => name.startsWith('leaky')),
    ['leaky.json'],
  );
  t.is(readFileSync(path.join(stage.collectorRoot, collectorPathsOf(aRun('leaky'))[0]), 'utf8'), '');
  await stage.restart();
  leaky.write(['later']);
  t.like(await stage.readAll('leaky'), { texts: ['later'], gaps: [{ reason: 'purged', lines: 2 }] });
  t.deepEqual((await stage.readAll('other')).texts, ['harmless']);
});

test('disk pressure shrinks the archive before it evicts a pod', async (t) => {
  const stage = startArchive(t);
  (await stage.start(aRun('quiet'))).write(['kept']);
  (await stage.start(aRun('flood'))).write([0, 1, 2, 3].flatMap(noise));
  await stage.archive.catchUp();
  const shortage = { resource: 'ephemeral-storage', signal: 'nodefs.available' } as Shortage;
  const agent = {
    event() {},
    pods: () => [],
    machine: {},
    shrinkLogs: (fraction: number) => stage.archive.shrink(fraction),
  };
  const evictor = new Evictor({
    agent: agent as never, // It has no host, so choosing a pod to evict would throw.
    images: { removeUnused: async () => {} },
    gauge: { sizesOf: async () => new Map() },
    hasImageDisk: () => false,
    shortages: async () => (bytesIn(stage) > MB ? [shortage] : []),
  });
  t.deepEqual(await evictor.reclaim(shortage), []);
  t.like((await stage.readAll('flood')).gaps, [{ reason: 'disk-pressure' }]);
  t.deepEqual((await stage.readAll('quiet')).texts, ['kept']);
});

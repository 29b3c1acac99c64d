import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import test from 'ava';
import { DamageReports } from '../../../../node-agent/offline/damage-reports.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { temporaryCache } from './open-cache.js';

test('values are read back under keys of any form, from files that only the agent can read', async (t) => {
  const { open, files, directory } = temporaryCache(t, new ManualClock());
  const values = new Map<string, unknown>([
    ['Secret/a/b', { data: 1 }],
    ['Secret/a_b', undefined],
    [`../${'x'.repeat(400)}`, [2]],
  ]);
  const cache = await open();
  for (const [key, value] of values) cache.write(key, () => value);
  await cache.flush();
  t.deepEqual(Object.fromEntries((await open()).saved), Object.fromEntries(values));
  t.deepEqual(
    [directory, ...files()].map((file) => statSync(file).mode & 0o777),
    [0o700, 0o600, 0o600, 0o600],
  );
});

test('changes are batched, an equal value is not rewritten, and large writes delay the next one', async (t) => {
  const clock = new ManualClock();
  const { open, files } = temporaryCache(t, clock);
  const cache = await open();
  let serialized = 0;
  for (let i = 0; i < 100; i++) cache.write('a', () => ++serialized);
  t.is(clock.nextMs(), 500);
  await cache.flush();
  t.is(serialized, 1);
  const { ino } = statSync(files()[0]!);
  cache.write('a', () => 1);
  await cache.flush();
  t.is(statSync(files()[0]!).ino, ino);
  cache.write('a', () => 'x'.repeat(5_000_000));
  await cache.flush();
  cache.write('a', () => 2);
  t.true(clock.nextMs()! >= 200_000, 'one megabyte beyond the burst takes 200 s at the sustained rate');
});

test('a damaged file is reported without its content, and yields no value', async (t) => {
  const { open, files, reported } = temporaryCache(t, new ManualClock());
  const cache = await open();
  cache.write('a', () => 'sesame');
  await cache.flush();
  const [file = ''] = files();
  const text = readFileSync(file, 'utf8');
  for (const damaged of ['', 'null', '{}', 'sesame', text.slice(0, -3), text.replace('sesame', 'sesamy')]) {
    writeFileSync(file, damaged);
    const reopened = await open();
    t.deepEqual([reopened.saved.size, reopened.isDamaged('a'), reopened.isDamaged('b')], [0, true, false]);
    t.regex(reported.splice(0).join(), /\.json: (invalid JSON|checksum mismatch)$/);
  }
});

test('removal deletes the file and cancels a scheduled write, and interrupted writes are cleaned up', async (t) => {
  const { open, files, directory } = temporaryCache(t, new ManualClock());
  const cache = await open();
  cache.write('a', () => 1);
  await cache.flush();
  cache.write('a', () => 2);
  cache.remove('a');
  await cache.flush();
  writeFileSync(`${directory}/a.json.new`, 'sesame');
  await open();
  t.deepEqual(files(), []);
});

test('a failed write is retried', async (t) => {
  const clock = new ManualClock();
  const { open, directory } = temporaryCache(t, clock);
  const cache = await open();
  writeFileSync(directory, '');
  cache.write('a', () => 1);
  await cache.flush();
  t.is(clock.nextMs(), 30_000);
  rmSync(directory);
  await cache.flush();
  t.true(existsSync(directory));
  t.is((await open()).saved.get('a'), 1);
});

test('damage becomes an Event of the node, even if it was found before the agent existed', (t) => {
  const [damage, events] = [new DamageReports(silentLogger), [] as string[]];
  damage.report('/data/a.json', 'EIO');
  damage.sendTo({ recordEvent: (type, reason, message) => events.push(`${type} ${reason} ${message.split(';')[0]}`) });
  damage.report('/data/b.json', 'invalid JSON');
  t.deepEqual(events, [
    'Warning CacheDamaged Failed to read /data/a.json (EIO)',
    'Warning CacheDamaged Failed to read /data/b.json (invalid JSON)',
  ]);
});

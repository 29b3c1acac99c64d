import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { SystemTurn } from '../../runtime/process/turn.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import { ManualClock } from '../harness/stage/manual-clock.js';

class CountingClock extends ManualClock {
  readings = 0;

  override now(): number {
    this.readings++;
    return super.now();
  }
}

test('an expired newest log row with several commits does not cause an endless trim loop', async (t) => {
  const directory = await mkdtemp(path.join(tmpdir(), 'troupe-trim-'));
  t.teardown(() => rm(directory, { recursive: true }));
  const clock = new CountingClock();
  const store = await LmdbStore.open({
    directory,
    incarnation: 'a',
    clock,
    turn: new SystemTurn(),
    limits: { logAgeMaxMs: 1_000 },
  });
  t.teardown(() => store.close());
  const token = (await store.claim('pods', [0], 'a')).get(0)!;
  const put = (key: string) => ({
    slot: 0,
    token,
    key,
    expected: 0,
    write: { kind: 'put', bytes: Buffer.from('{}') } as const,
  });
  await store.commit('pods', [put('default/a'), put('default/b')]);
  await clock.advance(60_000); // Sweeps have run, and the row is past its maximum age.
  await disk(100);
  const before = clock.readings;
  await disk(200);
  t.true(clock.readings - before < 5, `an idle store read the clock ${clock.readings - before} times`);
});

test('a full log is trimmed below its limit, so that not every commit triggers a trim', async (t) => {
  const directory = await mkdtemp(path.join(tmpdir(), 'troupe-trim-'));
  t.teardown(() => rm(directory, { recursive: true }));
  const limits = { logEntriesMax: 256 };
  const clock = new ManualClock();
  const store = await LmdbStore.open({ directory, incarnation: 'a', clock, turn: new SystemTurn(), limits });
  t.teardown(() => store.close());
  const token = (await store.claim('pods', [0], 'a')).get(0)!;
  const trims = new Set<number>();
  for (let i = 0; i < 300; i++) {
    const write = { kind: 'put', bytes: Buffer.from('{}') } as const;
    await store.commit('pods', [{ slot: 0, token, key: `default/${i}`, expected: 0, write }]);
    const read = await store.readLog('pods', 0, 1);
    if (read.kind === 'behind') trims.add(read.oldest);
  }
  const [first = 0, ...later] = [...trims].sort((a, b) => a - b);
  t.true(first >= 3 && later.length > 10, `the log began at ${first}, then at ${later.join(', ')}`);
  t.true(
    later.every((oldest, i) => oldest - (later[i - 1] ?? first) >= 2),
    `one commit at a time was trimmed: ${later.join(', ')}`,
  );
});

/** Waits in real time, because a trim loop would be driven by real disk I/O. */
function disk(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

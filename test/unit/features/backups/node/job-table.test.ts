import test from 'ava';
import { type JobControl, JobTable } from '../../../../../features/backups/node/job-table.js';
import type { JobKind, JobState } from '../../../../../schemas/messages/backup-jobs.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

/** Its jobs run until the test finishes them. */
function aTable() {
  const clock = new ManualClock();
  const started = new Map<string, JobControl & { finish(): void }>();
  const table = new JobTable(clock, async ({ id }, control) => {
    await new Promise<void>((finish) => started.set(started.has(id) ? 'twice' : id, { ...control, finish }));
    control.signal.throwIfAborted();
    return null;
  });
  const poll = async (id: string, kind: JobKind = 'fetch', transfer = 't', volume = 'v'): Promise<JobState> => {
    const request = kind === 'snapshot' ? { tag: transfer, volumes: [{ volume }] } : { transfer, volume };
    const state = table.poll({ id, kind, request });
    await clock.advance(2_000);
    return state;
  };
  const cancelled = () => [...started].flatMap(([id, { signal }]) => (signal.aborted ? id : []));
  return { clock, table, started, poll, cancelled };
}

test('a job runs once, and polls return its progress and then its result', async (t) => {
  const { poll, started } = aTable();
  await poll('a');
  started.get('a')!.progress('half');
  t.deepEqual(await poll('a'), { kind: 'running', message: 'half' });
  started.get('a')!.finish();
  for (const state of [await poll('a'), await poll('a')]) t.deepEqual(state, { kind: 'done', result: null });
  t.is(started.size, 1);
});

test('a new attempt cancels the old one, and starts only when that has ended', async (t) => {
  const { poll, started, cancelled } = aTable();
  for (const id of ['a', 'b', 'c']) await poll(id);
  await poll('elsewhere', 'fetch', 't', 'w');
  t.deepEqual([[...started.keys()], cancelled()], [['a', 'elsewhere'], ['a']]);
  started.get('a')!.finish();
  t.like(await poll('b'), { kind: 'failed' });
  t.deepEqual([...started.keys()], ['a', 'elsewhere', 'c']);
});

test("the end of a transfer cancels its snapshot, but not a backup's", async (t) => {
  const { poll, cancelled } = aTable();
  await poll('own', 'snapshot');
  await poll('other', 'snapshot', 'backup', 'w');
  for (const volume of ['v', 'w']) await poll(volume, 'end', 't', volume);
  t.deepEqual(cancelled(), ['own']);
});

test('only a job that nobody polls for five minutes is cancelled', async (t) => {
  const { poll, clock, cancelled } = aTable();
  await poll('forgotten', 'fetch', 't', 'w');
  for (let round = 0; round < 2; round++) await poll('polled').then(() => clock.advance(200_000));
  t.deepEqual(cancelled(), ['forgotten']);
});

test('a job does not start after its cancellation, or beyond the limit', async (t) => {
  const { poll, table, started } = aTable();
  table.cancel('late');
  t.like(await poll('late'), { kind: 'failed' });
  for (let index = 0; index < 70; index++) await poll(`${index}`, 'fetch', 't', `${index}`);
  t.is(started.size, 64);
});

test('a stopping agent cancels its jobs, but leaves them to the next agent', async (t) => {
  const { poll, table, started, cancelled } = aTable();
  await poll('a');
  const stopped = table.stop();
  started.get('a')!.finish();
  await stopped;
  t.deepEqual([cancelled(), (await poll('a')).kind], [['a'], 'running']);
});

test('several transfers and a run can inspect the target at once', async (t) => {
  const { table, clock, started, cancelled } = aTable();
  for (const id of ['a', 'b']) void table.poll({ id, kind: 'inspectTarget', request: {} });
  await clock.advance(2_000);
  t.deepEqual([[...started.keys()], cancelled()], [['a', 'b'], []]);
});

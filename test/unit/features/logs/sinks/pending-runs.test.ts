import test from 'ava';
import { PendingRuns } from '../../../../../features/logs/shipping/pending-runs.js';
import { SinkCursors } from '../../../../../features/logs/shipping/sink-cursors.js';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { MemoryLogs } from '../../../../harness/stage/memory-logs.js';

test('deleted runs are a gap only for a sink that has not received their lines', async (t) => {
  const [logs, clock] = [new MemoryLogs(), new ManualClock()];
  const cursors = new SinkCursors(undefined, { clock, logger: silentLogger });
  const [caughtUp, behind] = ['a', 'b'].map(
    (uid) =>
      new PendingRuns({ uid, name: uid, sources: ['Containers'], maxBytesPerSecond: 1_024 }, { logs, cursors, clock }),
  );
  (await caughtUp!.read(1_024)).acknowledge();
  logs.add({ id: 'forgotten', pod: '' });
  logs.append('forgotten', ['old'], clock.now() - 60_000);
  logs.drop('forgotten');
  caughtUp!.markChanged(['forgotten']);
  t.like(await caughtUp!.read(1_024), { streams: { length: 0 }, backlog: { gaps: 0 } });
  t.like(await behind!.read(1_024), { streams: { length: 1 }, backlog: { gaps: 1 } });
});

test('a run that is deleted before it was sent leaves a line, until the sink has acknowledged that', async (t) => {
  const [logs, clock] = [new MemoryLogs(), new ManualClock()];
  const cursors = new SinkCursors(undefined, { clock, logger: silentLogger });
  const sink = { uid: 'a', name: 'a', sources: ['Containers' as const], maxBytesPerSecond: 1_024 };
  const runs = new PendingRuns(sink, { logs, cursors, clock });
  logs.add({ id: 'audit', pod: 'audit' });
  logs.append('audit', ['paid'], clock.now());
  await runs.read(1_024);
  logs.read = async () => undefined;
  await runs.read(1_024);
  const batch = await runs.read(1_024);
  t.like(batch.streams, [{ source: { pod: 'audit' }, lines: { length: 1 } }]);
  t.regex(batch.streams[0]!.lines[0]![3], /^\[troupe\] lines between .* were dropped/);
  batch.acknowledge();
  t.deepEqual((await runs.read(1_024)).streams, []);
});

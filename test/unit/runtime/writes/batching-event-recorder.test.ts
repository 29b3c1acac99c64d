import test from 'ava';
import { BatchingEventRecorder } from '../../../../runtime/writes/batching-event-recorder.js';
import { events as limits } from '../../../../schemas/limits.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { slotOf } from '../../../../runtime/snapshots/slots.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';
import { startStage } from '../../../harness/stage/stage.js';

const about = (name: string, message: string) => ({
  involved: { apiVersion: 'v1', kind: 'Pod', namespace: 'default', name, uid: `uid-${name}` },
  type: 'Warning' as const,
  reason: 'BackOff',
  message,
  component: 'kubelet',
});

async function aRecorder() {
  const { clock, controlPlane } = await startStage();
  const all = new BatchingEventRecorder(clock);
  const recorder = all.by(controlPlane.clientFor('test'));
  const written = async () => {
    for (let i = 0; i < 50; i++) await settle(); // Commits take several event loop turns.
    return (await controlPlane.caches.of('events'))
      .list('default')
      .map(({ object }) => [object['message'], object['count']]);
  };
  return { clock, controlPlane, all, recorder, written };
}

test('a repeated event increments the count of the existing Event', async (t) => {
  const { clock, recorder, written } = await aRecorder();
  recorder.record(about('web', 'Back-off restarting failed container'));
  await clock.advance(1_000);
  t.deepEqual(await written(), [['Back-off restarting failed container', 1]]);
  for (let i = 0; i < 4; i++) recorder.record(about('web', 'Back-off restarting failed container'));
  await clock.advance(1_000);
  t.deepEqual(await written(), [['Back-off restarting failed container', 5]]);
});

test('an event that repeats after its Event has expired starts a new series', async (t) => {
  const { clock, controlPlane, recorder, written } = await aRecorder();
  recorder.record(about('web', 'Probe failed'));
  await clock.advance(1_000);
  t.deepEqual(await written(), [['Probe failed', 1]]);
  const [event] = (await controlPlane.caches.of('events')).list('default');
  await controlPlane.clientFor('test').delete('events', event!.key, {});
  for (let i = 0; i < 3; i++) recorder.record(about('web', 'Probe failed'));
  await clock.advance(1_000);
  t.deepEqual(await written(), [['Probe failed', 3]]);
  const { object } = (await controlPlane.caches.of('events')).get(event!.key)!;
  t.is(object['firstTimestamp'], object['lastTimestamp']);
});

test('the recorder remembers an event for as long as its Event lasts', async (t) => {
  const clock = new ManualClock();
  const writes: string[] = [];
  const client = { create: async () => writes.push('create'), patch: async () => writes.push('patch') };
  const recorder = new BatchingEventRecorder(clock).by(client as unknown as ResourceClient);
  for (const afterMs of [0, limits.ttlMs - 2_000, limits.ttlMs]) {
    await clock.advance(afterMs);
    recorder.record(about('web', 'Probe failed'));
    await clock.advance(1_000);
  }
  t.deepEqual(writes, ['create', 'patch', 'create']);
});

test('a flood of events about one object is rate limited without affecting other objects', async (t) => {
  const { clock, all, recorder, written } = await aRecorder();
  for (let i = 0; i < 500; i++) recorder.record(about('noisy', `message ${i}`));
  recorder.record(about('quiet', 'one word'));
  await clock.advance(10_000);
  const messages = await written();
  t.is(messages.length, limits.burstPerObject + 1);
  t.true(messages.some(([message]) => message === 'one word'));
  t.is(all.dropped, 500 - limits.burstPerObject);
});

test('an Event is given a name that maps to a local shard where possible', async (t) => {
  const { clock, controlPlane } = await startStage();
  const isNear = (slot: number) => slot % 2 === 0;
  const recorder = new BatchingEventRecorder(clock, isNear).by(controlPlane.clientFor('test'));
  for (let i = 0; i < 20; i++) recorder.record(about(`pod-${i}`, 'Started'));
  await clock.advance(1_000);
  for (let i = 0; i < 50; i++) await settle();
  const keys = (await controlPlane.caches.of('events')).list('default').map(({ key }) => key);
  t.is(keys.length, 20);
  t.true(keys.every((key) => isNear(slotOf('events', key))));
});

test('the longer a batch of Events takes, the longer the next one waits', async (t) => {
  const clock = new ManualClock();
  const sentMs: number[] = [];
  const create = () => {
    sentMs.push(clock.monotonic());
    return new Promise((resolve) => clock.after(200, () => resolve(undefined)));
  };
  const recorder = new BatchingEventRecorder(clock).by({ create } as unknown as ResourceClient);
  for (let i = 0; i <= limits.writtenPerTick; i++) recorder.record(about(`pod-${i}`, 'Started'));
  await clock.advance(2_000);
  t.is(sentMs.length, limits.writtenPerTick + 1);
  t.is(sentMs.at(-1)! - sentMs[0]!, 200 + 200 * limits.pausePerMs);
});

test("a namespace that fills the queue neither drops nor delays another's Event", async (t) => {
  const clock = new ManualClock();
  const written: string[] = [];
  const create = async (_: string, { message }: { message: string }) => written.push(message);
  const all = new BatchingEventRecorder(clock);
  const recorder = all.by({ create } as unknown as ResourceClient);
  for (let i = 0; i <= limits.queueMax; i++) recorder.record(about(`pod-${i}`, 'flood'));
  const event = about('db', 'quiet');
  recorder.record({ ...event, involved: { ...event.involved, namespace: 'other' } });
  await clock.advance(limits.tickMs);
  t.deepEqual([written[1], all.dropped], ['quiet', 1]);
});

test('a long message is shortened', async (t) => {
  const { clock, recorder, written } = await aRecorder();
  recorder.record(about('web', 'a'.repeat(100_000)));
  await clock.advance(1_000);
  t.deepEqual(await written(), [[`${'a'.repeat(limits.messageLengthMax)}...`, 1]]);
});

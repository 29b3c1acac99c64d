import test from 'ava';
import { EventExpiry } from '../../../../../actors/controllers/cleanup/event-expiry.js';
import { formatTime } from '../../../../../schemas/meta/time.js';
import { settle } from '../../../../harness/stage/manual-clock.js';
import { startStage } from '../../../../harness/stage/stage.js';

const MINUTE_MS = 60_000;

test('an Event expires an hour after it last occurred, and Events in shards of other hosts are kept', async (t) => {
  const { clock, controlPlane } = await startStage();
  const client = controlPlane.clientFor('test');
  const events = await controlPlane.caches.of('events');
  const names = ['old', 'told-again', 'young', 'foreign'];
  const create = (name: string) =>
    client.create('events', {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name, namespace: 'default' },
      involvedObject: { kind: 'Pod', namespace: 'default', name: 'web' },
    });
  for (const name of names) if (name !== 'young') await create(name);
  await clock.advance(50 * MINUTE_MS);
  await create('young');
  const again = { patchType: 'merge' as const, patch: { lastTimestamp: formatTime(clock.now()) }, target: '' as const };
  await client.patch('events', 'default/told-again', again);
  const expiry = new EventExpiry(client, clock, () => events.list().filter(({ name }) => name !== 'foreign'));
  expiry.start();
  const left = async () => {
    for (let i = 0; i < 20; i++) await settle(); // Commits need several event loop iterations.
    return events.list('default').map(({ name }) => name);
  };
  await clock.advance(9 * MINUTE_MS);
  t.deepEqual(await left(), ['foreign', 'old', 'told-again', 'young']);
  for (let i = 0; i < 70; i++) await clock.advance(MINUTE_MS / 30).then(left);
  t.deepEqual(await left(), ['foreign', 'told-again', 'young']);
  expiry.stop();
});

test('a process that owns all shards expires Events automatically', async (t) => {
  const { clock, controlPlane } = await startStage();
  await controlPlane.run([], []);
  const involvedObject = { kind: 'Pod', namespace: 'default', name: 'web' };
  const event = { apiVersion: 'v1', kind: 'Event', metadata: { name: 'old', namespace: 'default' }, involvedObject };
  await controlPlane.clientFor('test').create('events', event);
  const events = await controlPlane.caches.of('events');
  const sizeAfter = async (minutes: number) => {
    await clock.advance(minutes * MINUTE_MS);
    for (let i = 0; i < 20; i++) await settle();
    return events.size;
  };
  t.is(await sizeAfter(59), 1);
  t.is(await sizeAfter(2), 0);
});

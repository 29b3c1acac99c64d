import test from 'ava';
import { EventBatches } from '../../../../gateway/audit/event-batches.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

function start(limits = {}) {
  const clock = new ManualClock();
  const sent: string[][] = [];
  const losses: [number, string][] = [];
  const server = { isAway: false };
  const post = async (body: Buffer) => {
    if (server.isAway) throw new Error('it is away');
    const { kind, apiVersion, items } = JSON.parse(body.toString());
    sent.push([`${apiVersion} ${kind}`, ...items.map((item: object) => JSON.stringify(item))]);
  };
  const lost = (events: number, { message }: Error) => void losses.push([events, message]);
  const batches = new EventBatches({ waitMs: 30_000, eventsMax: 3, bufferMax: 5, ...limits }, { clock, post, lost });
  const write = (...ids: string[]) => {
    for (const id of ids) void batches.write(`{"kind":"Event","apiVersion":"audit.k8s.io/v1","auditID":"${id}"}\n`);
  };
  const later = async (ms: number) => {
    await clock.advance(ms);
    await settle();
  };
  return { sent, losses, server, batches, write, later };
}

const LIST = 'audit.k8s.io/v1 EventList';
const event = (id: string) => `{"auditID":"${id}"}`;

test('events are sent in a batch when it is full or the wait has elapsed', async (t) => {
  const { sent, write, later } = start();
  write('a', 'b');
  await later(29_000);
  t.deepEqual(sent, []);
  await later(1_000);
  t.deepEqual(sent, [[LIST, event('a'), event('b')]]);
  write('c', 'd', 'e', 'f');
  await later(0);
  t.deepEqual(sent[1], [LIST, event('c'), event('d'), event('e')]);
  await later(30_000);
  t.deepEqual(sent[2], [LIST, event('f')]);
});

test('batches are retried during a webhook outage, and dropped events are counted', async (t) => {
  const { sent, losses, server, write, later } = start();
  server.isAway = true;
  write('a', 'b', 'c');
  await later(20_000);
  server.isAway = false;
  await later(15_000);
  t.deepEqual([sent.length, losses], [1, []]);

  server.isAway = true;
  write('d', 'e', 'f');
  await later(0);
  write('g', 'h', 'i', 'j', 'k', 'l');
  t.deepEqual(losses, [[1, 'audit buffer queue blocked']]);
  for (const pauseMs of [10_000, 15_000, 22_500, 33_750]) await later(pauseMs);
  t.deepEqual(losses[1], [3, 'it is away'], 'after five attempts');
});

test('closing flushes pending events without waiting for an unavailable webhook', async (t) => {
  const { sent, losses, server, batches, write, later } = start();
  write('a', 'b');
  await batches.close();
  t.deepEqual(sent, [[LIST, event('a'), event('b')]]);

  const other = start();
  other.server.isAway = true;
  other.write('a', 'b', 'c', 'd');
  await other.later(0);
  await other.batches.close();
  t.deepEqual(other.losses, [
    [3, 'it is away'],
    [1, 'it is away'],
  ]);
  await later(60_000);
  t.deepEqual([losses, server.isAway, sent.length], [[], false, 1]);
});

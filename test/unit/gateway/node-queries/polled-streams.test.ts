import test from 'ava';
import type { ResponseSink } from '../../../../gateway/api-request.js';
import { PolledStreams } from '../../../../gateway/node-queries/actors/polled-streams.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function aSource() {
  const clock = new ManualClock();
  const streams = new PolledStreams(clock);
  const source = {
    polls: 0,
    items: [
      { id: 'a', n: 1 },
      { id: 'b', n: 1 },
    ],
    isDown: false,
  };
  const poll = async () => {
    source.polls++;
    if (source.isDown) throw new Error('no host responds');
    return source.items;
  };
  const watch = (query = 'q', user = 'ann') => {
    const client = { lines: [] as unknown[], queuedBytes: 0, close: () => {} };
    const sink = Object.assign(client, {
      write: (bytes: Uint8Array) => client.lines.push(JSON.parse(bytes.toString())) > 0,
      onClose: (close: () => void) => void (client.close = close),
    });
    streams.respond(user, query, poll).run!(sink as unknown as ResponseSink);
    return client;
  };
  return { clock, source, watch };
}

test('clients share one poll, which stops with the last of them', async (t) => {
  const { clock, source, watch } = aSource();
  const clients = [watch(), watch()];
  await clock.advance(1_000);
  t.is(source.polls, 3);
  for (const { lines } of clients) t.deepEqual(lines, [{ put: source.items, remove: [] }]);
  for (const client of clients) client.close();
  t.is(clock.nextMs(), undefined);
});

test('a slow client skips states, and an outage keeps the last items', async (t) => {
  const { clock, source, watch } = aSource();
  const client = watch();
  await clock.advance(0);
  client.queuedBytes = 1;
  for (const n of [2, 3]) {
    source.items = [{ id: 'a', n }];
    await clock.advance(500);
  }
  client.queuedBytes = 0;
  for (const isDown of [false, true, false]) {
    source.isDown = isDown;
    await clock.advance(500);
  }
  t.deepEqual(client.lines.slice(1), [
    { put: [{ id: 'a', n: 3 }], remove: ['b'] },
    { put: [], remove: [], error: 'no host responds' },
    { put: [], remove: [] },
  ]);
});

test('the number of distinct queries is bounded, and one user cannot take them all', (t) => {
  const { watch } = aSource();
  for (let i = 0; i < 24; i++) watch(`q${i}`);
  t.throws(() => watch('q1'), { code: 429 });
  for (let i = 24; i < 64; i++) watch(`q${i}`, `user-${i}`);
  t.throws(() => watch('one more', 'bob'), { code: 429 });
  t.notThrows(() => watch('q1', 'bob'));
});

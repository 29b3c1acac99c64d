import test from 'ava';
import { natsLimits } from '../../../../bus/nats/limits.js';
import { NatsStream } from '../../../../bus/nats/nats-stream.js';
import { decodeEnvelope } from '../../../../bus/nats/wire.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

/** Two stream endpoints whose frames arrive immediately, unless they are lost. */
function pair(lose: (n: number) => boolean = () => false) {
  const clock = new ManualClock();
  let sent = 0;
  const cut = { isCut: false };
  const end = (peer: () => NatsStream): NatsStream =>
    new NatsStream({
      clock,
      send: (bytes) => {
        if (!cut.isCut && !lose(sent++)) peer().receive(decodeEnvelope(bytes));
        return true;
      },
      frameBytesMax: () => 65_536,
      onClosed: () => {},
    });
  const near: NatsStream = end(() => far);
  const far: NatsStream = end(() => near);
  return { clock, near, far, cut, sent: () => sent };
}

test('keep-alives hold an idle stream open', async (t) => {
  const { clock, near, far } = pair();
  clock.jump(100 * natsLimits.keepAliveMs);
  await near.write(1, Buffer.from('still'));
  const frames = far.frames[Symbol.asyncIterator]();
  t.is(Buffer.from((await frames.next()).value!.data).toString(), 'still');
});

test('a stream detects that its peer has vanished', async (t) => {
  const { clock, near, far, cut } = pair();
  cut.isCut = true;
  clock.jump(5 * natsLimits.keepAliveMs);
  t.is((await near.closed)?.message, 'the remote side of the stream is gone');
  t.is((await far.closed)?.message, 'the remote side of the stream is gone');
  await t.throwsAsync(near.write(1, Buffer.from('x')), { message: 'the remote side of the stream is gone' });
});

test('with rare keep-alives, an idle stream stays open and still detects that its peer has vanished', async (t) => {
  const { clock, near, far, cut, sent } = pair();
  near.requestRareKeepAlive();
  clock.jump(natsLimits.keepAliveMs);
  const before = sent();
  clock.jump(30 * natsLimits.rareKeepAliveMs);
  t.is(sent() - before, 2 * 30);
  cut.isCut = true;
  clock.jump(5 * natsLimits.rareKeepAliveMs);
  for (const end of [near, far]) t.is((await end.closed)?.message, 'the remote side of the stream is gone');
});

test('a stream keeps the short interval if its peer ignores the request for rare keep-alives', (t) => {
  const { clock, near, far, sent } = pair();
  const receive = far.receive.bind(far);
  far.receive = ({ kind, fields }) => receive({ kind, fields: fields.slice(0, 1) });
  near.requestRareKeepAlive();
  clock.jump(30 * natsLimits.keepAliveMs);
  t.is(sent(), 1 + 2 * 30);
});

test('a lost frame closes the stream on both sides instead of leaving a gap', async (t) => {
  const { near, far } = pair((n) => n === 1);
  for (const text of ['one', 'two', 'three']) await near.write(1, Buffer.from(text)).catch(() => {});
  t.is((await far.closed)?.message, 'stream frames were lost on the bus');
  t.is((await near.closed)?.message, 'stream frames were lost on the bus');
  const seen: string[] = [];
  for await (const { data } of far.frames) seen.push(Buffer.from(data).toString());
  t.deepEqual(seen, ['one']);
});

test('a peer that exceeds the flow control window is disconnected', async (t) => {
  const { near, far } = pair();
  for (let n = 0; n < 200; n++) near.write(1, Buffer.alloc(natsLimits.frameBytesMax)).catch(() => {});
  t.is((await far.closed)?.message, 'the peer exceeded the flow control window');
});

test('a writer proceeds as the reader consumes frames', async (t) => {
  const { near, far } = pair();
  let written = 0;
  const writing = (async () => {
    for (; written < 40; written++) await near.write(1, Buffer.alloc(natsLimits.frameBytesMax));
    near.close();
  })();
  await new Promise((resolve) => setImmediate(resolve));
  t.true(written < 8, `${written} frames were written without a reader`);
  let read = 0;
  for await (const { data } of far.frames) read += data.length;
  await writing;
  t.is(read, 40 * natsLimits.frameBytesMax);
});

import { randomBytes } from 'node:crypto';
import test from 'ava';
import { MalformedMessageError } from '../../../../bus/codec.js';
import { PacedReceiver } from '../../../../bus/nats/paced-receiver.js';
import { PacedSender } from '../../../../bus/nats/paced-sender.js';
import { decodeEnvelope, encodeEnvelope, encodePiece, kinds, parsePiece } from '../../../../bus/nats/wire.js';
import { WireSubjects } from '../../../../bus/nats/wire-subjects.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const wire = 'c.down.a.told';
const large = randomBytes(100_000);
const small = encodeEnvelope(kinds.event, 'small');

/** A host and an agent. `deliver` carries their messages, except the ones whose numbers `isLost` selects. */
function stage(isLost: (number: number) => boolean = () => false, payloadBytesMax = 65_536) {
  const clock = new ManualClock();
  const queue: { to: string; bytes: Uint8Array }[] = [];
  const connection = {
    isConnected: true,
    payloadBytesMax,
    publish: (to: string, bytes: Uint8Array) => queue.push({ to, bytes }) > 0,
    onConnection: () => ({ unsubscribe: () => {} }),
  };
  const subjects = new WireSubjects('c', { role: 'host', name: 'h' }, 'i');
  const sender = new PacedSender({
    connection,
    subjects,
    clock,
    subscribeToReplies: () => {},
    nextTransferId: () => 'id',
  });
  const receiver = new PacedReceiver(connection, new WireSubjects('c', { role: 'agent', name: 'a' }, 'i'), clock);
  sender.setSession(wire, 'first');
  const received: string[] = [];
  let number = 0;
  const deliver = () => {
    for (let next = queue.shift(); next; next = queue.shift()) {
      if (isLost(number++)) continue;
      const { kind, fields } = decodeEnvelope(next.bytes);
      if (kind === kinds.ack) sender.handleAck(next.to, fields);
      else if (kind === kinds.event) received.push('small');
      else if (receiver.add('', next.to, parsePiece(fields))?.equals(large)) received.push('large');
    }
  };
  return { clock, sender, receiver, queue, received, deliver };
}

test('whichever piece or acknowledgement is lost, the link is soon free for later events', (t) => {
  for (let lost = 0; lost < 20; lost++) {
    let isLossy = true;
    const { clock, sender, received, deliver } = stage((number) => isLossy && number === lost);
    sender.publish(wire, large);
    deliver();
    isLossy = false;
    clock.jump(5_000);
    deliver();
    t.false(sender.hasBacklog(wire), `message ${lost}`);
    sender.publish(wire, small);
    deliver();
    t.is(received.at(-1), 'small');
  }
});

test('a link that has proved fast carries large messages whole, until it is measured again', (t) => {
  const { clock, sender, queue, deliver } = stage(undefined, large.length);
  sender.publish(wire, large);
  deliver();
  sender.publish(wire, large);
  t.deepEqual(queue, [{ to: wire, bytes: large }]);
  clock.jump(10_000);
  t.true(sender.shouldPace(wire));
});

test('a silent agent gets one window, and its transfers are abandoned', (t) => {
  const { clock, sender, queue } = stage();
  sender.publish(wire, large);
  t.false(sender.hasBacklog(wire));
  clock.jump(5_000);
  t.true(sender.hasBacklog(wire));
  for (let probes = 0; probes < 20; probes++) clock.jump(5_000);
  t.false(sender.hasBacklog(wire));
  t.true(queue.reduce((sum, { bytes }) => sum + bytes.length, 0) < 20_000);
});

test('a new session does not wait for the transfers of the previous one', (t) => {
  const { sender, queue, received, deliver } = stage();
  sender.publish(wire, large);
  queue.length = 0;
  sender.setSession(wire, 'second');
  for (const message of [large, small]) sender.publish(wire, message);
  deliver();
  t.deepEqual(received, ['large', 'small']);
});

test('the data that waits for one node is bounded, and other nodes are still served', (t) => {
  const { sender } = stage();
  const message = Buffer.alloc(12 * 1024 * 1024);
  const accepted = [wire, wire, wire, 'c.down.b.told'].map((to) => sender.send(to, message, {}) !== undefined);
  t.deepEqual(accepted, [true, true, false, true]);
});

test("an acknowledgement affects only its own node's transfers", (t) => {
  const { sender, received, deliver } = stage();
  sender.publish(wire, large);
  sender.handleAck('c.up.b.reply.host.h.i.p', [1, 4_096, large.length]);
  t.throws(() => sender.handleAck('c.up.a.reply.host.h.i.p', [1, 'x']), { instanceOf: MalformedMessageError });
  deliver();
  t.deepEqual(received, ['large']);
});

test('a piece that is malformed or names a foreign subject is rejected without an acknowledgement', (t) => {
  const { receiver, queue } = stage();
  const ackTo = 'c.up.a.reply.p';
  const piece = { transfer: 1, offset: 0, totalBytes: 9, bytes: Buffer.alloc(4), ackTo, digest: '', request: 0 };
  const changes = [
    { ackTo: 'c.hosts' },
    { ackTo: `${ackTo} x` },
    { offset: 6 },
    { offset: -1 },
    { totalBytes: 2 ** 30 },
  ];
  for (const change of changes) {
    const { fields } = decodeEnvelope(encodePiece({ ...piece, ...change }));
    t.throws(() => receiver.add('', wire, parsePiece(fields)), { instanceOf: MalformedMessageError });
  }
  t.deepEqual(queue, []);
});

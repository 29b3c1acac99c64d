import test from 'ava';
import { MalformedMessageError } from '../../../../bus/codec.js';
import { ChunkAssembler, splitIntoChunks } from '../../../../bus/nats/chunks.js';
import { natsLimits } from '../../../../bus/nats/limits.js';
import { type Chunk, parseChunk, decodeEnvelope } from '../../../../bus/nats/wire.js';
import { fc } from '../../../harness/fast-check.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const payloadBytesMax = natsLimits.payloadBytesMin;
const chunksOf = (message: Buffer, transfer = 't1'): Chunk[] =>
  splitIntoChunks(message, payloadBytesMax, () => transfer).map((piece) => parseChunk(decodeEnvelope(piece).fields));

test('a message up to the size limit is split into chunks that fit the payload limit, and reassembled', (t) => {
  const sizes = [payloadBytesMax + 1, 2 * payloadBytesMax, 1_500_000, natsLimits.messageBytesMax];
  for (const size of sizes) {
    const message = Buffer.alloc(size, size % 253);
    t.true(
      splitIntoChunks(message, payloadBytesMax, () => 'x'.repeat(60)).every((piece) => piece.length <= payloadBytesMax),
    );
    const assembler = new ChunkAssembler(new ManualClock());
    const assembled = chunksOf(message).map((chunk) => assembler.add('s', chunk));
    t.true(message.equals(assembled.at(-1)!.message));
    t.true(assembled.slice(0, -1).every((one) => one === undefined));
    t.is(assembler.pending, 0);
  }
  t.throws(() => splitIntoChunks(Buffer.alloc(natsLimits.messageBytesMax + 1), payloadBytesMax, () => 't'), {
    name: 'MessageTooLargeError',
  });
});

test('interleaved transfers are reassembled independently', async (t) => {
  await fc.assert(
    fc.property(fc.array(fc.nat(2), { minLength: 60, maxLength: 60 }), (order) => {
      const messages = [1, 2, 3].map((fill) => Buffer.alloc(300_000, fill));
      const queues = messages.map((message, n) => chunksOf(message, `t${n}`));
      const assembler = new ChunkAssembler(new ManualClock());
      const got: Uint8Array[] = [];
      for (const n of [...order, ...queues.flatMap((chunks, i) => chunks.map(() => i))]) {
        const chunk = queues[n]!.shift();
        const assembled = chunk && assembler.add('s', chunk);
        if (assembled) got.push(assembled.message);
      }
      t.deepEqual(
        got.map((message) => message[0]!).toSorted((a, b) => a - b),
        [1, 2, 3],
      );
    }),
    { numRuns: 20 },
  );
});

test('a message with a lost chunk is dropped, and its remaining chunks are ignored', (t) => {
  const assembler = new ChunkAssembler(new ManualClock());
  const chunks = chunksOf(Buffer.alloc(300_000));
  assembler.add('s', chunks[0]!);
  t.throws(() => assembler.add('s', chunks[2]!), { instanceOf: MalformedMessageError });
  t.is(assembler.add('s', chunks[3]!), undefined);
  t.is(assembler.pending, 0);
});

test('chunks with the same transfer name from two senders do not mix', (t) => {
  const assembler = new ChunkAssembler(new ManualClock());
  const [one, two] = [chunksOf(Buffer.alloc(100_000, 1)), chunksOf(Buffer.alloc(100_000, 2))];
  assembler.add('a', one[0]!);
  assembler.add('b', two[0]!);
  t.is(assembler.add('a', one[1]!)?.message.at(-1), 1);
  t.is(assembler.add('b', two[1]!)?.message.at(-1), 2);
});

test('incomplete messages expire, and the assembly time of complete ones is reported', (t) => {
  const clock = new ManualClock();
  const assembler = new ChunkAssembler(clock);
  const chunks = chunksOf(Buffer.alloc(100_000));
  assembler.add('s', chunks[0]!);
  clock.jump(40);
  t.is(assembler.add('s', chunks[1]!)?.elapsedMs, 40);
  assembler.add('s', chunks[0]!);
  clock.jump(natsLimits.assemblyMs);
  t.is(assembler.pending, 0);
});

test('memory for incomplete messages is bounded by evicting the oldest', (t) => {
  const assembler = new ChunkAssembler(new ManualClock());
  const bytes = Buffer.alloc(1024 * 1024);
  for (let n = 0; n < 100; n++) assembler.add('s', { transfer: `t${n}`, index: 0, count: 2, bytes });
  t.is(assembler.pending, natsLimits.assemblyBytesMax / bytes.length);
  t.is(assembler.add('s', { transfer: 't0', index: 1, count: 2, bytes }), undefined);
  t.truthy(assembler.add('s', { transfer: 't99', index: 1, count: 2, bytes }));
  const endless = () => {
    for (let index = 0; ; index++) assembler.add('s', { transfer: 'endless', index, count: 1e9, bytes });
  };
  t.throws(endless, { instanceOf: MalformedMessageError });
});

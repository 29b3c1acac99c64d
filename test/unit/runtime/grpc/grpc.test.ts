import { mkdtempSync, rmSync } from 'node:fs';
import { constants, createServer } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { GrpcClient } from '../../../../runtime/grpc/grpc-client.js';
import { GrpcError, grpcCode } from '../../../../runtime/grpc/grpc-error.js';
import { GrpcServer } from '../../../../runtime/grpc/grpc-server.js';
import { decode, encode, flag, list, message, text, textMap, whole } from '../../../../runtime/grpc/protobuf.js';
import { WireError } from '../../../../schemas/encoding/protobuf/wire-reader.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const fields = {
  name: [1, text],
  size: [2, whole],
  labels: [3, textMap],
  parts: [4, list(message({ id: [1, text], isLast: [2, flag] }))],
  words: [20, list(text)],
} as const;

test('a message is encoded like protoc output, and decodes back', (t) => {
  const value = { name: 'é', size: -1, labels: { a: 'b' }, parts: [{ id: 'x' }, { isLast: true }], words: ['', 'w'] };
  const bytes = encode(fields, value);
  // printf 'name: "é" size: -1 labels { key: "a" value: "b" } …' | protoc --encode
  const expected = '0a02c3a9 10ffffffffffffffffff01 1a060a0161120162 22030a0178 22021001 a20100 a2010177';
  t.is(bytes.toString('hex'), expected.replaceAll(' ', ''));
  t.deepEqual(decode(fields, bytes), value);
});

test('unknown fields are skipped, and malformed messages are rejected', (t) => {
  const { name: _, size: __, ...fewer } = fields;
  t.deepEqual(decode(fewer, encode(fields, { name: 'x', size: 3, words: ['w'] })), { words: ['w'] });
  const fixed = Buffer.from('290000000000000000 2d00000000 0a0179'.replaceAll(' ', ''), 'hex');
  t.deepEqual(decode(fields, fixed), { name: 'y' });
  for (const odd of ['0a', '0a05', '0b', '08ffffffffffffffffffff01', '0801'])
    t.throws(() => decode(fields, Buffer.from(odd, 'hex')), { instanceOf: WireError }, odd);
});

test('calls return a message or the status from the server, and time out at their deadline', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-grpc-'));
  const socket = join(folder, 's');
  const clock = new ManualClock();
  const [server, client] = [new GrpcServer(), new GrpcClient(socket, clock)];
  t.teardown(() => {
    client.close();
    server.close();
    rmSync(folder, { recursive: true });
  });
  const method = (path: string) => ({ path, request: fields, reply: fields });
  const refused = new GrpcError(grpcCode.notFound, 'no volume “x”');
  let onRequest = () => {};
  server
    .answer(method('/s/Echo'), (request) => request)
    .answer(method('/s/Refuse'), () => Promise.reject(refused))
    .answer(method('/s/Hang'), () => new Promise(() => onRequest()))
    .stream(method('/s/Count'), async (_, send) => {
      for (const size of [1, 2, 3]) send({ size });
    });
  await t.throwsAsync(client.call(method('/s/Echo'), {}, 1_000), { message: /code = Unavailable/ });
  await server.listen(socket);
  const large = { name: 'x'.repeat(1_000_000) };
  t.deepEqual(await client.call(method('/s/Echo'), large, 1_000), large);
  await t.throwsAsync(client.call(method('/s/Refuse'), {}, 1_000), {
    instanceOf: GrpcError,
    message: 'rpc error: code = NotFound desc = no volume “x”',
  });
  await t.throwsAsync(client.call(method('/s/Other'), {}, 1_000), { message: /code = Unimplemented/ });
  const sizes: unknown[] = [];
  await client.listen(method('/s/Count'), {}, ({ size }) => sizes.push(size));
  t.deepEqual(sizes, [1, 2, 3]);
  const asked = new Promise<void>((resolve) => (onRequest = resolve));
  const late = client.call(method('/s/Hang'), {}, 1_000);
  await asked;
  void clock.advance(1_001);
  await t.throwsAsync(late, { message: /code = DeadlineExceeded/ });
});

test("a stream that the server resets at the deadline has timed out, even if the client's timer is late", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-grpc-'));
  const socket = join(folder, 's');
  const clock = new ManualClock();
  clock.after = () => ({ cancel() {} });
  const client = new GrpcClient(socket, clock);
  let answerAfterMs = 999;
  const server = createServer().on('stream', (stream) => {
    clock.jump(answerAfterMs);
    stream.close(constants.NGHTTP2_CANCEL);
  });
  t.teardown(() => {
    client.close();
    server.close();
    rmSync(folder, { recursive: true });
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  const method = { path: '/s/Wait', request: fields, reply: fields };
  await t.throwsAsync(client.call(method, {}, 1_000), { message: /code = Unavailable/ });
  answerAfterMs = 1_000;
  await t.throwsAsync(client.call(method, {}, 1_000), { message: /code = DeadlineExceeded/ });
});

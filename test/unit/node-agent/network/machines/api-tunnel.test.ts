import test from 'ava';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createStreamPair } from '../../../../../bus/memory-stream.js';
import { ApiTunnel } from '../../../../../node-agent/network/machines/api-tunnel.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { streamChannel } from '../../../../../schemas/messages/node-link.js';
import { waitFor } from '../../../../harness/deadlines.js';

test('each API tunnel listens on its own port, never on 6443, which a gateway may use', async (t) => {
  const doors = [1, 2].map(() => new ApiTunnel(new SystemRandom(), () => Promise.resolve()));
  t.teardown(() => doors.forEach((door) => door.close()));
  const ports = await Promise.all(doors.map((door) => door.open('127.0.0.1')));
  t.is(new Set(ports).size, 2);
  t.false(ports.includes(6443));
});

test("one pod's connections leave room for another's", async (t) => {
  let requested = Promise.withResolvers<void>();
  const tunnel = new ApiTunnel(new SystemRandom(), async () => requested.resolve());
  t.teardown(() => tunnel.close());
  const port = await tunnel.open('127.0.0.1');
  const dial = (localAddress: string) => {
    requested = Promise.withResolvers();
    const socket = connect({ host: '127.0.0.1', port, localAddress });
    t.teardown(() => void (socket.destroyed || socket.resetAndDestroy()));
    return Promise.race([requested.promise, once(socket, 'close')]);
  };
  for (let i = 0; i < 1_024; i++) await dial('127.0.0.2');
  await t.throwsAsync(dial('127.0.0.2'), { code: 'ECONNRESET' });
  await t.notThrowsAsync(dial('127.0.0.3'));
});

test('a failed request resets a connection only if no gateway has joined it', async (t) => {
  const requests: { id: string; fail: (error: Error) => void }[] = [];
  const tunnel = new ApiTunnel(new SystemRandom(), (id) => new Promise((_, fail) => requests.push({ id, fail })));
  t.teardown(() => tunnel.close());
  const port = await tunnel.open('127.0.0.1');
  const dial = async () => {
    const socket = connect({ host: '127.0.0.1', port });
    t.teardown(() => void socket.destroy());
    await waitFor(() => requests.length > 0);
    return { socket, ...requests.pop()! };
  };
  const [joined, waiting] = [await dial(), await dial()];
  const [near, far] = createStreamPair();
  void tunnel.join(joined.id, near);
  for (const { fail } of [joined, waiting]) fail(new Error('no reply in time'));
  await t.throwsAsync(once(waiting.socket, 'close'), { code: 'ECONNRESET' });
  await far.write(streamChannel.data, Buffer.from('event'));
  t.is(String(await once(joined.socket, 'data')), 'event');
});

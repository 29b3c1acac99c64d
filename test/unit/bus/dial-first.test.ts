import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import test from 'ava';
import { dialFirst } from '../../../bus/dial/dial-first.js';

test('the address that accepts is chosen, and each one is named once all refuse', async (t) => {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const options = { port, signal: new AbortController().signal, pause: (): Promise<void> => new Promise(() => {}) };
  const { host, socket } = await dialFirst(['::1', '127.0.0.1'], options);
  socket.destroy();
  t.is(host, '127.0.0.1');
  await once(server.close(), 'close');
  await t.throwsAsync(dialFirst(['::1', '127.0.0.1'], options), {
    message: new RegExp(`::1:${port}, ECONNREFUSED 127.0.0.1:${port}$`),
  });
});

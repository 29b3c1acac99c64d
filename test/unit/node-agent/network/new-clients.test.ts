import { once } from 'node:events';
import net from 'node:net';
import test from 'ava';
import { acceptedBy, NewClients } from '../../../../node-agent/network/new-clients.js';

/** Returns when a pod may be stopped, given `before` earlier connections and a new one at each of `times`. */
function stopsAtMs(before: number, times: readonly number[]): number {
  let now = 0;
  const clients = new NewClients(() => before + times.filter((ms) => ms <= now).length, { monotonic: () => now });
  while (clients.areArriving()) now += 50;
  return now;
}

const every100Ms = (untilMs: number) => Array.from({ length: untilMs / 100 }, (_, i) => (i + 1) * 100);

test('a stopping pod waits up to 5 s for new connections to cease, and not at all if it never had one', (t) => {
  t.is(stopsAtMs(0, []), 0);
  t.is(stopsAtMs(7, []), 200);
  t.is(stopsAtMs(7, every100Ms(1_500)), 1_700);
  t.is(stopsAtMs(7, every100Ms(60_000)), 5_000);
});

test('the number of accepted connections is read from the kernel', async (t) => {
  const server = net.createServer((socket) => socket.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const before = acceptedBy(process.pid);
  await once(net.connect((server.address() as net.AddressInfo).port, '127.0.0.1').resume(), 'close');
  server.close();
  t.true(acceptedBy(process.pid) > before);
  t.is(acceptedBy(-1), 0);
});

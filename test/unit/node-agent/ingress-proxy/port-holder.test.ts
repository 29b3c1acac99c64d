import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import test from 'ava';
import { findUnavailableAddresses } from '../../../../node-agent/ingress-proxy/unavailable-addresses.js';

test('of two processes on one port, the one with the address is named', async (t) => {
  const own = createServer().listen(0, '127.0.0.1');
  await once(own, 'listening');
  const { port } = own.address() as AddressInfo;
  const other = spawn(process.execPath, ['-e', `net.createServer().listen(${port}, '127.0.0.2', console.log)`]);
  t.teardown(() => void [own.close(), other.kill()]);
  await once(other.stdout, 'data');
  const found = await findUnavailableAddresses([1, 2, 3].map((host) => `127.0.0.${host}:${port}`));
  t.deepEqual(
    found.map(({ why }) => Number(/process (\d+)/.exec(why)?.[1])),
    [process.pid, other.pid],
  );
});

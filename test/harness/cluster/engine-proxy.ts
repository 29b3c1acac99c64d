/** Exposes the tests' Docker Engine at another local address: a loopback port, or a socket for other users. */
import { once } from 'node:events';
import { chmodSync, chownSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { resolveDockerAddress } from '../../../server/node/runtimes/docker-address.js';

interface Test {
  teardown(end: () => void): void;
}

/** Returns the port. */
export async function engineOverTcp(t: Test): Promise<number> {
  const server = lead(t);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

/** Like Docker's own socket, it is accessible to root and one group. */
export async function engineForGroup(t: Test, file: string, gid: number): Promise<void> {
  const server = lead(t);
  server.listen(file);
  await once(server, 'listening');
  chownSync(file, 0, gid);
  chmodSync(file, 0o660);
}

function lead(t: Test): Server {
  const engine = resolveDockerAddress();
  if (!('socketPath' in engine)) throw new Error('the tests need an engine with a socket');
  const open = new Set<Socket>();
  // Half-closes are forwarded, because they signal the end of a container's input.
  const server = createServer({ allowHalfOpen: true }, (client) => {
    const upstream = connect({ path: engine.socketPath, allowHalfOpen: true });
    for (const socket of [client, upstream]) {
      open.add(socket);
      socket.on('error', () => {}).on('close', () => open.delete(socket));
    }
    client.on('close', () => upstream.destroy());
    upstream.on('close', () => client.destroy());
    client.pipe(upstream);
    upstream.pipe(client);
  });
  t.teardown(() => {
    server.close();
    for (const socket of open) socket.destroy();
  });
  return server;
}

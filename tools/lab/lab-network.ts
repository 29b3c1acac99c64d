/**
 * The lab's network: a process in its own network namespace, with a bridge that connects the machines. It also forwards
 * a port on the host to the lab's API.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { fileURLToPath } from 'node:url';
import { apiPortsOf } from '../../server/api/api-ports.js';

export interface LabNetwork {
  /** The ID of the process that holds the network namespace. */
  readonly pid: number;
  /** The port on the host's 127.0.0.1 that is forwarded to the API. */
  readonly apiPort: number;
  stop(): void;
}

const switchScript = fileURLToPath(new URL('./switch.js', import.meta.url));

export interface ApiLocation {
  /** Connections go to the first address that accepts them. */
  readonly addresses: readonly string[];
  /** Defaults to the forwarded port on the host. */
  readonly port?: number;
}

/** Resolves when machines can be connected. The network is removed when this process exits. */
export async function startNetwork(api: ApiLocation): Promise<LabNetwork> {
  const { server, port: apiPort } = await listenOnFreePort();
  const args = [apiPort, api.addresses.join(','), api.port ?? apiPort].map(String);
  const child = spawn('unshare', ['--net', process.execPath, switchScript, ...args], {
    detached: true, // Ctrl-C must reach only the lab, which stops its components in order.
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const ended = once(child, 'exit').then(() =>
    Promise.reject(new Error('failed to create the lab network: its process exited during setup')),
  );
  child.send('api', server, () => server.close());
  await Promise.race([once(child, 'message'), ended]);
  return { pid: child.pid!, apiPort, stop: () => void (child.connected && child.disconnect()) };
}

/** Chooses a port in the same way as `npm start`. */
async function listenOnFreePort(): Promise<{ server: Server; port: number }> {
  for (const port of apiPortsOf(undefined, undefined)) {
    const server = createServer().listen(port, '127.0.0.1');
    const address = await once(server, 'listening').then(
      () => server.address(),
      () => undefined,
    );
    if (address && typeof address === 'object') return { server, port: address.port };
  }
  throw new Error('failed to forward the API of the lab: no free port on 127.0.0.1');
}

/** The network of the lab: a process of its own in a network of its own, where a bridge joins the machines. It also leads the API's port on this machine there. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { fileURLToPath } from 'node:url';
import { apiPortsOf } from '../../server/api/api-ports.js';

export interface LabNetwork {
  /** Of the process that holds it. */
  readonly pid: number;
  /** On 127.0.0.1 here, from where it leads to the API. */
  readonly apiPort: number;
  end(): void;
}

const program = fileURLToPath(new URL('./switch.js', import.meta.url));

export interface ApiPlace {
  /** The first of them that answers. */
  readonly addresses: readonly string[];
  /** The same as here where it is absent. */
  readonly port?: number;
}

/** Resolves when machines can be plugged in. Ends with this process. */
export async function startNetwork(api: ApiPlace): Promise<LabNetwork> {
  const { server, port: apiPort } = await listening();
  const place = [apiPort, api.addresses.join(','), api.port ?? apiPort].map(String);
  const child = spawn('unshare', ['--net', process.execPath, program, ...place], {
    detached: true, // The terminal's Ctrl-C is for the lab, which ends its parts in order.
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const ended = once(child, 'exit').then(() => Promise.reject(new Error('the network of the lab could not be made')));
  child.send('api', server, () => server.close());
  await Promise.race([once(child, 'message'), ended]);
  return { pid: child.pid!, apiPort, end: () => void (child.connected && child.disconnect()) };
}

/** As `npm start` chooses its port. */
async function listening(): Promise<{ server: Server; port: number }> {
  for (const port of apiPortsOf(undefined, undefined)) {
    const server = createServer().listen(port, '127.0.0.1');
    const address = await once(server, 'listening').then(
      () => server.address(),
      () => undefined,
    );
    if (address && typeof address === 'object') return { server, port: address.port };
  }
  throw new Error('no port is free on 127.0.0.1');
}

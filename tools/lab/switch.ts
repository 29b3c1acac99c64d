/** The process that holds the lab's network namespace (see lab-network.ts). */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, Server, type Socket } from 'node:net';
import { routerAddress } from './addresses.js';

/** A connection to an unassigned address would hang for seconds. */
const connectTimeoutMs = 500;
/** The local port to listen on, and the API's addresses and port. */
const [apiPort, addresses = '', port] = process.argv.slice(2);

createBridge();
process.once('message', (_, server) => {
  // A socket stays in the namespace in which it was opened, so this one listens on the host.
  if (server instanceof Server) forwardToApi(server);
  // Lets the same kubeconfig work inside this namespace too.
  forwardToApi(createServer().listen(Number(apiPort), '127.0.0.1'));
  process.send?.('ready');
});
process.once('disconnect', () => process.exit());

/** Machines reach each other through the bridge `lab`, and each other's pods through routes that their agents add. */
function createBridge(): void {
  ip('link set lo up');
  ip('link add lab type bridge');
  ip(`address add ${routerAddress}/24 dev lab`);
  ip('link set lab up');
}

function ip(line: string): void {
  const { status } = spawnSync('busybox', ['ip', ...line.split(' ')], { stdio: ['ignore', 'ignore', 'inherit'] });
  if (status !== 0) process.exit(1);
}

function forwardToApi(server: Server): void {
  server.on('connection', (client: Socket) => void forwardConnection(client));
}

async function forwardConnection(client: Socket): Promise<void> {
  client.on('error', () => {});
  const api = await connectToApi();
  if (!api || client.destroyed) {
    api?.destroy();
    return void client.destroy();
  }
  client.pipe(api).pipe(client);
  api.on('error', () => {}).on('close', () => client.destroy());
  client.on('close', () => api.destroy());
}

async function connectToApi(): Promise<Socket | undefined> {
  for (const host of addresses.split(',')) {
    const api = connect({ host, port: Number(port) });
    const signal = AbortSignal.timeout(connectTimeoutMs);
    const isPresent = await once(api, 'connect', { signal }).then(
      () => true,
      () => false,
    );
    if (isPresent) return api;
    api.on('error', () => {}).destroy();
  }
  return undefined;
}

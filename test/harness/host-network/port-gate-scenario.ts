/** Runs in a network namespace of its own. Prints the outcome of requests to a peer's store port, as it is blocked. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { NftablesPortGate, removeGateRules } from '../../../fleet/failover/nftables-port-gate.js';
import { BLOCK_MS } from '../../../fleet/failover/port-lease.js';
import { runExecutable } from '../../../node-agent/network/executables.js';

const [PEER, OTHER, PORT] = ['127.1.2.3', '127.3.2.1', 16380];
/** The kernel counts timeouts in ticks of up to 10 ms. */
const TICKS_MS = 50;

async function dial(host: string): Promise<Socket> {
  const socket = connect(PORT, host);
  await once(socket, 'connect');
  return socket;
}

function request(socket: Socket): Promise<string> {
  socket.write('answered');
  return once(socket, 'data').then(String, (error: NodeJS.ErrnoException) => error.code!);
}

await runExecutable('ip', ['link', 'set', 'lo', 'up']);
await once(createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(PORT), 'listening');
const gate = new NftablesPortGate({ address: '127.0.0.2', storePort: PORT, redisPort: PORT - 1 }, () => PEER);
await gate.install();
const open = await dial(PEER);
await gate.setBlocked('peer', true);
const established = await request(open);
await gate.setBlocked('peer', true);
const fresh = await request(await dial(PEER));
const other = await request(await dial(OTHER));
await gate.setBlocked('peer', false);
await pause(TICKS_MS);
const unblocked = await request(await dial(PEER));
await gate.setBlocked('peer', true);
await pause(BLOCK_MS + TICKS_MS);
const expired = await request(await dial(PEER));
await removeGateRules();
const hasRules = await gate.setBlocked('peer', true);
process.stdout.write(JSON.stringify({ established, fresh, other, unblocked, expired, hasRules }), () => process.exit());

/**
 * The server in each backend pod. Responds to a connection with the pod's name and the ms since SIGTERM (-1 before
 * that). Keeps serving for as long as Services may still route to it.
 */
import net from 'node:net';
import { hostname } from 'node:os';

const STAYS_MS = 4_000;
let toldMs: number | undefined;

const server = net.createServer((socket) => {
  const sinceMs = toldMs === undefined ? -1 : Math.round(performance.now() - toldMs);
  socket.on('error', () => {}).end(`${hostname()} ${sinceMs}`);
});
server.listen(8_080, '0.0.0.0');
process.once('SIGTERM', () => {
  toldMs = performance.now();
  setTimeout(() => process.exit(), STAYS_MS);
});

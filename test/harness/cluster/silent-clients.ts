/**
 * `node silent-clients.js PORT COUNT GREETING` opens COUNT connections. The first GREETING complete the TLS handshake
 * and then send nothing, send half a request, or close early. The rest send nothing at all. It prints `open` when all
 * are established, and keeps them open.
 */
import { once } from 'node:events';
import { connect as connectTcp } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from 'node:tls';

const [port, count, greeting] = process.argv.slice(2).map(Number) as [number, number, number];
const AT_ONCE = 100;
/** If connections arrive faster than they are accepted, the kernel retries only after a second. */
const PAUSE_MS = 15;

async function open(index: number): Promise<void> {
  if (index >= greeting) {
    await once(connectTcp({ host: '127.0.0.1', port }), 'connect');
    return;
  }
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ALPNProtocols: ['http/1.1'] });
  socket.on('error', () => {});
  await once(socket, 'secureConnect');
  if (index % 3 === 0) socket.write('POST /api/v1/nodes HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\n{');
  if (index % 3 === 1) socket.end('GET /livez HTTP/1.1\r\nHost: x\r\n\r\n');
}

for (let opened = 0; opened < count; opened += AT_ONCE) {
  await Promise.all(Array.from({ length: AT_ONCE }, (_, i) => open(opened + i)));
  await pause(PAUSE_MS);
}
console.log('open');

/**
 * The server in each backend pod: HTTP and WebSockets on port 8080, gRPC on 8081. On SIGTERM it sends `goodbye` on its
 * WebSockets, and exits once new clients are routed elsewhere.
 */
import { hash } from 'node:crypto';
import http from 'node:http';
import http2 from 'node:http2';
import { hostname } from 'node:os';
import type { Duplex } from 'node:stream';

const STAYS_MS = 5_000;
/** RFC 6455. */
const WEB_SOCKET = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
let isLeaving = false;
const sockets = new Set<Duplex>();

const web = http.createServer((request, response) => {
  request.resume();
  response.end(hostname());
});
// Proxies keep idle connections for longer than the Node.js default of five seconds.
web.keepAliveTimeout = 100_000;
web.on('upgrade', ({ headers }, socket) => {
  sockets.add(socket);
  socket.on('close', () => sockets.delete(socket)).on('error', () => {});
  const accepted = hash('sha1', `${headers['sec-websocket-key']}${WEB_SOCKET}`, 'base64');
  const lines = ['HTTP/1.1 101 Switching Protocols', 'connection: upgrade', 'upgrade: websocket'];
  socket.write([...lines, `sec-websocket-accept: ${accepted}`, '', ''].join('\r\n'));
  // The connection arrived before the node learned that this pod is terminating.
  if (isLeaving) socket.write('goodbye');
  socket.pipe(socket);
});
web.listen(8_080, '0.0.0.0');

const calls = http2.createServer();
calls.on('stream', (stream: http2.ServerHttp2Stream) => {
  stream.on('error', () => {});
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.resume().on('end', () => stream.end(Buffer.from([0, 0, 0, 0, 0])));
});
calls.listen(8_081, '0.0.0.0');

process.once('SIGTERM', () => {
  isLeaving = true;
  for (const socket of sockets) socket.write('goodbye');
  setTimeout(() => process.exit(), STAYS_MS);
});

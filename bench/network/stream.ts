/**
 * One side of a TCP throughput test: `take PORT` receives forever, and `send HOST PORT MS` prints the throughput in
 * MB/s.
 */
import net from 'node:net';

const [what, ...rest] = process.argv.slice(2);

if (what === 'take') {
  const server = net.createServer((socket) => socket.on('error', () => {}).resume());
  server.listen(Number(rest[0]), '0.0.0.0', () => process.stdout.write('ready\n'));
} else {
  const [host, port, ms] = rest;
  const bytes = Buffer.alloc(256 * 1_024);
  const socket = net.connect({ host, port: Number(port) });
  socket.once('connect', () => {
    const startedAt = performance.now();
    const fill = () => {
      while (performance.now() - startedAt < Number(ms))
        if (!socket.write(bytes)) return void socket.once('drain', fill);
      const megabytes = (socket.bytesWritten - socket.writableLength) / 1e6;
      process.stdout.write(`${megabytes / ((performance.now() - startedAt) / 1_000)}\n`);
      process.exit();
    };
    fill();
  });
}

/**
 * The standby DNS server, which perl/hold-sockets.pl runs while there is no agent. Its input is the state, followed by
 * an empty line. It exits when the input ends.
 */
import { createSocket } from 'node:dgram';
import { write } from 'node:fs';
import { createServer } from 'node:net';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { DnsServer } from '../dns-server.js';
import { createResolver } from '../node-resolver.js';
import { parseStandbyState } from './standby-state.js';

let input = '';
let server: DnsServer | undefined;

process.stdin.setEncoding('utf8').on('data', (chunk: string) => {
  input += chunk;
  if (!chunk.endsWith('\n') || !input.endsWith('\n\n')) return;
  const ports = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const resolver = createResolver(ports, parseStandbyState(input));
  server = new DnsServer((...query) => resolver.reply(...query).catch(() => undefined));
  server.serve(createSocket('udp4').bind({ fd: 3 }));
  server.serve(createServer().listen({ fd: 4 }));
  write(1, 'serving\n', () => {}); // A killed agent does not read it.
});
process.stdin.on('end', () => void Promise.resolve(server?.drain()).finally(() => process.exit()));

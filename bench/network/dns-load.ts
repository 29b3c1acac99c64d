/**
 * Queries a local DNS server for Service addresses, with 64 queries in flight: `dns-load PORT MS`. Prints the number of
 * successful responses per second.
 */
import { createSocket } from 'node:dgram';
import { SERVICES } from './shop-services.js';

const [port, ms] = process.argv.slice(2).map(Number) as [number, number];
const IN_FLIGHT = 64;
const ADDRESS = 1;
const INTERNET = 1;

function question(id: number): Buffer {
  const labels = `web-${id % SERVICES}.shop.svc.cluster.local`.split('.');
  const name = labels.flatMap((label) => [Buffer.from([label.length]), Buffer.from(label)]);
  const head = Buffer.from([id >> 8, id & 255, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]);
  return Buffer.concat([head, ...name, Buffer.from([0, 0, ADDRESS, 0, INTERNET])]);
}

const questions = Array.from({ length: SERVICES }, (_, id) => question(id));
const socket = createSocket('udp4');
let [sent, answered] = [0, 0];
const ask = () => socket.send(questions[sent++ % SERVICES]!, port, '127.0.0.1');
socket.on('message', (answer) => {
  if (answer.readUInt16BE(6) === 1) answered++; // ANCOUNT, the number of answer records.
  ask();
});
const startedAt = performance.now();
for (let i = 0; i < IN_FLIGHT; i++) ask();
setTimeout(() => {
  process.stdout.write(`${(answered / (performance.now() - startedAt)) * 1_000}\n`);
  process.exit();
}, ms);

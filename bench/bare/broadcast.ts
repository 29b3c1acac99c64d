/**
 * Baseline for a change in a federation. The sender flushes a message to disk, and then writes it to some of its TLS
 * connections. The receiver, which is another process, has their other ends and parses what arrives.
 */
import { once } from 'node:events';
import { fdatasyncSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { Arrivals } from '../federation/arrivals.js';
import { makeCertificates } from '../harness/certificate.js';
import { answerParent } from '../harness/subprocess.js';
import { lineSplitter } from '../load/lines.js';

export interface BroadcastAddress {
  readonly port: number;
  readonly ca: string;
}

export type BroadcastCommand =
  | { readonly kind: 'listen' }
  | { readonly kind: 'send'; readonly text: string; readonly count: number }
  | { readonly kind: 'connect'; readonly address: BroadcastAddress; readonly count: number }
  | { readonly kind: 'arrived'; readonly count: number };

const sockets: TLSSocket[] = [];
const arrivals = new Arrivals();
let file = 0;

async function listen(): Promise<BroadcastAddress> {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-bench-broadcast-'));
  file = openSync(path.join(directory, 'log'), 'a');
  rmSync(directory, { recursive: true });
  const { server: credentials } = makeCertificates();
  const server = createServer({ ...credentials, noDelay: true }, (socket) => {
    sockets.push(socket.on('error', () => {}));
    socket.write('{}\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, ca: credentials.ca };
}

function send(text: string, count: number): void {
  const line = Buffer.from(`${text}\n`);
  writeSync(file, line);
  fdatasyncSync(file);
  for (const socket of sockets.slice(0, count)) socket.write(line);
}

async function connectAll(address: BroadcastAddress, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const socket = connect({ ...address, host: '127.0.0.1', servername: 'localhost' }).on('error', () => {});
    await once(socket, 'data');
    socket.on(
      'data',
      lineSplitter((line) => JSON.parse(line.toString()) && arrivals.record()),
    );
  }
}

answerParent((command: BroadcastCommand) => {
  if (command.kind === 'listen') return listen();
  if (command.kind === 'send') return send(command.text, command.count);
  return command.kind === 'connect' ? connectAll(command.address, command.count) : arrivals.take(command.count);
});

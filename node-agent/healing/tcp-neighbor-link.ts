/**
 * Exchanges reports over TCP, one per connection, so that a refused connection shows that a machine is alive without
 * its agent. Both messages carry an HMAC under the two nodes' X25519 secret. That of the report covers the request's
 * nonce, so a recorded report cannot keep a dead node alive. Nothing is encrypted.
 */
import { createHmac, createPublicKey, diffieHellman, type KeyObject, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, isIP, type Server, type Socket } from 'node:net';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import type { NeighborItem, NeighborReport } from '../../schemas/sites/neighbors.js';
import { CONNECT_MS, type NeighborAnswer, type NeighborLink } from './site-network.js';

/** Allows for a busy agent. */
const EXCHANGE_MS = 4_000;
const MAC_BYTES = 32;
const NONCE_BYTES = 16;
const REQUEST_BYTES_MAX = 512;
/** 250 pods take about 40 kB. */
const REPORT_BYTES_MAX = 1_000_000;
const CONNECTIONS_MAX = 128;
/** Other errors, such as a lack of file descriptors, say nothing about the neighbor. */
const UNREACHABLE: readonly unknown[] = ['EHOSTUNREACH', 'ENETUNREACH', 'ENETDOWN', 'EHOSTDOWN', 'EADDRNOTAVAIL'];

export interface TcpNeighborLinkOptions {
  readonly nodeName: string;
  readonly address: string;
  readonly port: number;
  readonly privateKey: KeyObject;
  readonly clock: Clock;
  readonly random: Random;
  /** Receives the addresses that the machine's firewall must admit. */
  onNeighbors(addresses: readonly string[]): void;
}

const macOf = (secret: Buffer, kind: 'request' | 'report', ...parts: readonly Uint8Array[]): Buffer =>
  createHmac('sha256', secret).update(`troupe neighbor ${kind}\n`).update(Buffer.concat(parts)).digest();

const startsWith = (message: Buffer, mac: Buffer): boolean =>
  message.length >= MAC_BYTES && timingSafeEqual(message.subarray(0, MAC_BYTES), mac);

export class TcpNeighborLink implements NeighborLink {
  readonly #peers = new Map<string, { readonly address: string; readonly secret: Buffer }>();
  #server: Server | undefined;

  constructor(private readonly options: TcpNeighborLinkOptions) {}

  setNeighbors(neighbors: ReadonlyMap<string, NeighborItem>): void {
    this.#peers.clear();
    for (const [name, { address, key }] of neighbors) {
      const secret = secretWith(this.options.privateKey, key);
      if (secret && isIP(address)) this.#peers.set(name, { address, secret });
    }
    this.options.onNeighbors(Array.from(this.#peers.values(), ({ address }) => address));
  }

  async listen(report: (asker: string) => NeighborReport | undefined): Promise<void> {
    if (this.#server?.listening) return;
    const server = createServer({ allowHalfOpen: true }, (socket) => void this.#answer(socket, report));
    this.#server = server;
    server.maxConnections = CONNECTIONS_MAX;
    server.on('error', () => {}); // A connection that cannot be accepted counts as unanswered.
    await once(server.listen(this.options.port, this.options.address), 'listening');
  }

  async ask(node: string): Promise<NeighborAnswer> {
    const { nodeName, address: localAddress, port, clock, random } = this.options;
    const peer = this.#peers.get(node);
    if (!peer) return 'machine';
    const request = Buffer.concat([random.bytes(NONCE_BYTES), Buffer.from(nodeName)]);
    const socket = connect({ host: peer.address, port, localAddress });
    let isAlive = false;
    const timer = clock.after(CONNECT_MS, () => void (isAlive || socket.destroy()));
    socket.on('connect', () => (isAlive = true));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => (isAlive ||= !UNREACHABLE.includes(code)));
    socket.end(Buffer.concat([macOf(peer.secret, 'request', request), request]));
    const reply = await this.#read(socket, REPORT_BYTES_MAX);
    timer.cancel();
    const body = reply.subarray(MAC_BYTES);
    const isAuthentic = startsWith(reply, macOf(peer.secret, 'report', request, body));
    return (isAuthentic ? parseReport(body) : undefined) ?? (isAlive ? 'machine' : 'silent');
  }

  close(): void {
    this.#server?.close();
    this.#server = undefined;
  }

  async #answer(socket: Socket, report: (asker: string) => NeighborReport | undefined): Promise<void> {
    // Strangers must not use up the connections.
    if (![...this.#peers.values()].some(({ address }) => address === socket.remoteAddress))
      return void socket.destroy();
    const message = await this.#read(socket, REQUEST_BYTES_MAX);
    const request = message.subarray(MAC_BYTES);
    const asker = request.subarray(NONCE_BYTES).toString();
    const secret = this.#peers.get(asker)?.secret;
    const own = secret && startsWith(message, macOf(secret, 'request', request)) ? report(asker) : undefined;
    if (!own) return void socket.destroy();
    const body = Buffer.from(JSON.stringify(own));
    socket.end(Buffer.concat([macOf(secret!, 'report', request, body), body]));
  }

  /** Resolves with all that the peer sends, or with nothing if that is too much or too late. */
  #read(socket: Socket, bytesMax: number): Promise<Buffer> {
    const timer = this.options.clock.after(EXCHANGE_MS, () => socket.destroy());
    const chunks: Buffer[] = [];
    return new Promise((resolve) => {
      socket.on('data', (chunk: Buffer) => (socket.bytesRead > bytesMax ? socket.destroy() : chunks.push(chunk)));
      socket.on('end', () => resolve(Buffer.concat(chunks)));
      socket.on('error', () => {}); // `close` follows.
      socket.on('close', () => {
        timer.cancel();
        resolve(Buffer.alloc(0));
      });
    });
  }
}

/** Undefined if `key` is no public key. */
function secretWith(privateKey: KeyObject, key: string): Buffer | undefined {
  try {
    const publicKey = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'X25519', x: key } });
    return diffieHellman({ privateKey, publicKey });
  } catch {
    return undefined;
  }
}

/** A faulty neighbor must not crash this agent. */
function parseReport(body: Buffer): NeighborReport | undefined {
  try {
    const report = JSON.parse(body.toString()) as NeighborReport;
    const isValid = Array.isArray(report.unheard) && report.pods.every(({ addresses }) => Array.isArray(addresses));
    return isValid ? report : undefined;
  } catch {
    return undefined;
  }
}

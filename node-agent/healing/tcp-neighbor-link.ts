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
import type { NeighborItem } from '../../schemas/sites/neighbors.js';
import { CONNECT_MS, EXCHANGE_MS, type NeighborAnswer, type NeighborLink, type OwnAnswer } from './site-network.js';
import { UNREACHABLE } from './socket-probes.js';

const MAC_BYTES = 32;
const NONCE_BYTES = 16;
const REQUEST_BYTES_MAX = 512;
/** 250 pods take about 40 kB. */
const REPORT_BYTES_MAX = 1_000_000;
const CONNECTIONS_MAX = 128;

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
  #address: string;

  constructor(private readonly options: TcpNeighborLinkOptions) {
    this.#address = options.address;
  }

  setNeighbors(neighbors: ReadonlyMap<string, NeighborItem>, from = this.options.address): void {
    if (from !== this.#address) this.close();
    this.#address = from;
    this.#peers.clear();
    for (const [name, { address, key }] of neighbors) {
      const secret = secretWith(this.options.privateKey, key);
      if (secret && isIP(address)) this.#peers.set(name, { address, secret });
    }
    this.options.onNeighbors(Array.from(this.#peers.values(), ({ address }) => address));
  }

  async listen(report: (asker: string) => OwnAnswer): Promise<void> {
    if (this.#server?.listening) return;
    const server = createServer({ allowHalfOpen: true }, (socket) => void this.#answer(socket, report));
    this.#server = server;
    server.maxConnections = CONNECTIONS_MAX;
    server.on('error', () => {}); // A connection that cannot be accepted counts as unanswered.
    await once(server.listen(this.options.port, this.#address), 'listening');
  }

  async ask(node: string): Promise<NeighborAnswer> {
    const { nodeName, port, clock, random } = this.options;
    const peer = this.#peers.get(node);
    if (!peer) return 'machine';
    const request = Buffer.concat([random.bytes(NONCE_BYTES), Buffer.from(nodeName)]);
    const socket = connect({ host: peer.address, port, localAddress: this.#address });
    let isAlive = false;
    const timer = clock.after(CONNECT_MS, () => void (isAlive || socket.destroy()));
    socket.on('connect', () => (isAlive = true));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => (isAlive ||= !UNREACHABLE.includes(code)));
    socket.end(Buffer.concat([macOf(peer.secret, 'request', request), request]));
    const reply = await this.#read(socket, REPORT_BYTES_MAX);
    timer.cancel();
    if (!reply) return isAlive ? 'hung' : 'silent';
    const body = reply.subarray(MAC_BYTES);
    const isAuthentic = startsWith(reply, macOf(peer.secret, 'report', request, body));
    return (isAuthentic ? parseReport(body) : undefined) ?? (isAlive ? 'machine' : 'silent');
  }

  close(): void {
    this.#server?.close();
    this.#server = undefined;
  }

  async #answer(socket: Socket, report: (asker: string) => OwnAnswer): Promise<void> {
    // Strangers must not use up the connections.
    if (![...this.#peers.values()].some(({ address }) => address === socket.remoteAddress))
      return void socket.destroy();
    const message = (await this.#read(socket, REQUEST_BYTES_MAX)) ?? Buffer.alloc(0);
    const request = message.subarray(MAC_BYTES);
    const asker = request.subarray(NONCE_BYTES).toString();
    const secret = this.#peers.get(asker)?.secret;
    const own = secret && startsWith(message, macOf(secret, 'request', request)) ? report(asker) : undefined;
    if (!own) return void socket.destroy();
    const body = Buffer.from(JSON.stringify(own));
    socket.end(Buffer.concat([macOf(secret!, 'report', request, body), body]));
  }

  /** Resolves with all that the peer sends, with no bytes if that is too much, or with undefined if it is too late. */
  #read(socket: Socket, bytesMax: number): Promise<Buffer | undefined> {
    const chunks: Buffer[] = [];
    return new Promise((resolve) => {
      const timer = this.options.clock.after(EXCHANGE_MS, () => {
        resolve(undefined);
        socket.destroy();
      });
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
function parseReport(body: Buffer): OwnAnswer | undefined {
  try {
    const report = JSON.parse(body.toString()) as OwnAnswer;
    if (report === 'no-runtime') return report;
    const isValid = Array.isArray(report.unheard) && report.pods.every(({ addresses }) => Array.isArray(addresses));
    return isValid ? report : undefined;
  } catch {
    return undefined;
  }
}

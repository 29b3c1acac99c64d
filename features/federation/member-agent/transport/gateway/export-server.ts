/** Accepts other members' gateways, and connects them to the endpoints of exported Services and to nothing else. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import {
  createSecureServer,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { connect, isIPv6, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { SharedSlots } from '../../../../../runtime/process/shared-slots.js';
import { type ObjectKey, splitKey } from '../../../../../schemas/meta/object.js';
import type { Backend, GatewayRules, Target } from '../../services/service-gateway.js';
import { receiveDatagrams, sendDatagram } from './datagrams.js';
import { bindFreePort } from './free-port.js';
import {
  CLIENT_HEADER,
  fingerprintOf,
  READY_PATH,
  sessionOptions,
  splice,
  targetOf,
  tcpOptions,
  tunnelLimits,
} from './tunnel-protocol.js';

/** A peer has one, and a few that are draining. */
const SESSIONS_PER_PEER_MAX = 8;
/** Includes the handshakes of strangers. */
const SOCKETS_MAX = 16_384;
const HANDSHAKE_MS = 10_000;
/** Clients reset connections all the time, which HTTP/2 would take for an attack. */
const RESETS = { streamResetBurst: 100_000, streamResetRate: 100_000 };

async function connectTo({ address, port }: Backend): Promise<Socket | undefined> {
  const socket = connect({ host: address, port, timeout: tunnelLimits.attemptMs, ...tcpOptions });
  socket.on('timeout', () => socket.destroy(new Error('timed out'))).on('error', () => {});
  return once(socket, 'connect').then(
    () => socket.removeAllListeners('timeout'),
    () => undefined,
  );
}

export class ExportServer {
  readonly #server;
  readonly #connections = new SharedSlots(tunnelLimits.connectionsMax / 2);
  readonly #sessions = new Map<ServerHttp2Session, string>();
  readonly #streams = new Map<ServerHttp2Stream, readonly [fingerprint: string, service: ObjectKey]>();

  constructor(
    private readonly rules: GatewayRules,
    readonly address: string,
  ) {
    const { certificatePem: cert, keyPem: key } = rules.key();
    const tls = { cert, key, requestCert: true, rejectUnauthorized: false, minVersion: 'TLSv1.3' } as const;
    const tcp = { handshakeTimeout: HANDSHAKE_MS, keepAlive: true, keepAliveInitialDelay: tunnelLimits.keepAliveMs };
    this.#server = createSecureServer({ ...sessionOptions, ...RESETS, ...tls, ...tcp });
    this.#server.maxConnections = SOCKETS_MAX;
    this.#server.on('session', (session) => this.#admit(session));
    this.#server.on('unknownProtocol', (socket) => socket.destroy()).on('error', () => {});
    this.#server.on('tlsClientError', (_, socket: TLSSocket) => socket.destroy());
  }

  listen(): Promise<number> {
    return bindFreePort(undefined, (port) =>
      once(this.#server.listen(port, this.address), 'listening').then(() => port),
    );
  }

  enforce(): void {
    for (const [session, fingerprint] of this.#sessions) if (!this.rules.isPeer(fingerprint)) session.destroy();
    for (const [stream, [fingerprint, service]] of this.#streams)
      if (!this.rules.isExportedTo(fingerprint, service)) stream.destroy(new Error('no longer exported'));
  }

  close(): void {
    this.#server.close();
    for (const session of this.#sessions.keys()) session.destroy();
  }

  #admit(session: ServerHttp2Session): void {
    session.on('error', () => {});
    const fingerprint = fingerprintOf((session.socket as TLSSocket).getPeerX509Certificate());
    if (!this.rules.isPeer(fingerprint)) return session.destroy();
    const earlier = [...this.#sessions].filter(([, other]) => other === fingerprint);
    if (earlier.length >= SESSIONS_PER_PEER_MAX) earlier[0]![0].destroy();
    this.#sessions.set(session, fingerprint);
    session.setLocalWindowSize(tunnelLimits.sessionWindowBytes);
    session.on('close', () => this.#sessions.delete(session));
    session.on('stream', (stream, headers) => {
      stream.on('error', () => {});
      this.#handle(stream, headers, fingerprint).catch((error: Error) => stream.destroy(error));
    });
  }

  async #handle(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, fingerprint: string): Promise<void> {
    const refuse = (status: number) => stream.respond({ ':status': status }, { endStream: true });
    if (headers[':path'] === READY_PATH) {
      stream.respond();
      return void stream.end(JSON.stringify(this.rules.readyFor(fingerprint)));
    }
    const target = targetOf(headers[':path']);
    if (!target || !this.rules.isExportedTo(fingerprint, target.service)) return refuse(404);
    const free = this.#connections.tryTake(splitKey(target.service).namespace);
    if (!free) return refuse(429);
    this.#streams.set(stream, [fingerprint, target.service]);
    stream.on('close', () => this.#streams.delete(stream)).on('close', free);
    const backends = this.rules.backendsFor(fingerprint, target, String(headers[CLIENT_HEADER]));
    if (!(await this.#forward(stream, target, backends))) refuse(503);
  }

  async #forward(stream: ServerHttp2Stream, { protocol }: Target, backends: readonly Backend[]): Promise<boolean> {
    for (const backend of backends) {
      if (protocol === 'UDP') return this.#forwardDatagrams(stream, backend);
      const socket = await connectTo(backend);
      if (!socket) continue;
      if (stream.closed || stream.destroyed) socket.destroy();
      else {
        stream.respond({}, { waitForTrailers: true });
        splice(socket, stream);
      }
      return true;
    }
    return false;
  }

  async #forwardDatagrams(stream: ServerHttp2Stream, { address, port }: Backend): Promise<true> {
    const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
    // An endpoint that is gone answers with an ICMP error. The client's next datagram then starts a new flow.
    socket.on('error', (error) => stream.destroy(error)).on('message', (datagram) => sendDatagram(stream, datagram));
    try {
      socket.connect(port, address);
      await once(socket, 'connect');
      stream.respond();
      await receiveDatagrams(stream, (datagram, done) => socket.send(datagram, done));
    } finally {
      socket.close();
    }
    return true;
  }
}

/** One multiplexed connection to each exporting member's gateway. */
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:tls';
import type { Clock } from '../../../../../runtime/process/clock.js';
import type { MemberGateway } from '../../../../../schemas/multicluster/multicluster-service.js';
import { parseGatewayAddress } from '../../../../../schemas/multicluster/gateway-address.js';
import type { ObjectKey } from '../../../../../schemas/meta/object.js';
import type { GatewayRules, Target } from '../../services/service-gateway.js';
import { IdleTimer } from './idle-timer.js';
import { CLIENT_HEADER, fingerprintOf, pathOf, READY_PATH, sessionOptions, tunnelLimits } from './tunnel-protocol.js';

/** More than the names of all exports need. */
const READY_CHARS_MAX = 128 * 1_024;
/** The peer may try three endpoints. */
const OPEN_MS = 4 * tunnelLimits.attemptMs;
/** A peer that is no longer probed exports nothing to this member. */
const IDLE_MS = 60_000;

export type ParseAddress = typeof parseGatewayAddress;

export class PeerSessions {
  readonly #current = new Map<string, Promise<ClientHttp2Session>>();
  /** Includes those that are draining. */
  readonly #open = new Map<ClientHttp2Session, { readonly fingerprint: string; readonly idle: IdleTimer }>();
  /** The requests that have no response yet. */
  readonly #pending = new Set<ClientHttp2Stream>();
  #isClosed = false;

  constructor(
    private readonly rules: GatewayRules,
    private readonly clock: Clock,
    private readonly parseAddress: ParseAddress = parseGatewayAddress,
  ) {}

  async probe(gateway: MemberGateway): Promise<ObjectKey[]> {
    const session = await this.#sessionOf(gateway);
    try {
      return await this.#request(session, { ':path': READY_PATH }, tunnelLimits.attemptMs, async (stream) => {
        let text = '';
        for await (const chunk of stream.setEncoding('utf8'))
          if ((text += chunk as string).length > READY_CHARS_MAX) throw new Error('the reply is too long');
        return (JSON.parse(text) as unknown[]).map(String);
      });
    } catch (error) {
      // Its connections may survive a brief outage, so they are left to finish. New ones try another cluster.
      session.close();
      for (const stream of this.#pending) if (stream.session === session) stream.destroy();
      const isRefused = (error as Error).message === 'closed' || 'code' in (error as Error);
      throw new Error(
        isRefused
          ? "its gateway closed the connection, and may not know this cluster's key yet"
          : `its gateway failed a probe: ${(error as Error).message}`,
      );
    }
  }

  /** Resolves once the peer has connected to an endpoint. */
  async open(gateway: MemberGateway, target: Target, client: string): Promise<ClientHttp2Stream> {
    const headers = { ':method': 'POST', ':path': pathOf(target), [CLIENT_HEADER]: client };
    return this.#request(await this.#sessionOf(gateway), headers, OPEN_MS, async (stream) => stream);
  }

  enforce(): void {
    for (const [session, { fingerprint }] of this.#open) if (!this.rules.isPeer(fingerprint)) session.destroy();
  }

  close(): void {
    this.#isClosed = true;
    for (const session of this.#open.keys()) session.destroy();
  }

  async #request<T>(
    session: ClientHttp2Session,
    headers: Record<string, string>,
    withinMs: number,
    read: (stream: ClientHttp2Stream) => Promise<T>,
  ): Promise<T> {
    const stream = session.request(headers, { waitForTrailers: headers[':method'] === 'POST' });
    this.#pending.add(stream);
    this.#open.get(session)?.idle.touch();
    const timer = this.clock.after(withinMs, () => stream.destroy(new Error('no response')));
    try {
      const status = await new Promise((resolve, reject) => {
        stream.on('response', (response) => resolve(response[':status']));
        stream.on('error', reject).on('close', () => reject(new Error('closed')));
      });
      if (status !== 200) throw new Error(`status ${String(status)}`);
      return await read(stream);
    } catch (error) {
      stream.destroy();
      throw error;
    } finally {
      timer.cancel();
      this.#pending.delete(stream);
    }
  }

  async #sessionOf(gateway: MemberGateway): Promise<ClientHttp2Session> {
    const { fingerprint } = gateway;
    const known = this.#current.get(fingerprint);
    const session = await known;
    if (session && !session.closed && !session.destroyed) return session;
    if (this.#current.get(fingerprint) === known || !this.#current.has(fingerprint)) {
      const connecting = this.#connect(gateway);
      const forget = () => this.#current.get(fingerprint) === connecting && this.#current.delete(fingerprint);
      connecting.then((opened) => opened.on('close', forget), forget);
      this.#current.set(fingerprint, connecting);
    }
    return this.#current.get(fingerprint)!;
  }

  async #connect({ fingerprint, addresses }: MemberGateway): Promise<ClientHttp2Session> {
    const problems: string[] = [];
    for (const address of addresses) {
      try {
        return await this.#connectTo(address, fingerprint);
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException;
        problems.push(`${address} (${code ?? message})`);
      }
    }
    throw new Error(`failed to connect to its gateway at ${problems.join(', ')}`);
  }

  async #connectTo(address: string, fingerprint: string): Promise<ClientHttp2Session> {
    const place = this.parseAddress(address);
    if (!place) throw new Error('invalid address');
    const { certificatePem: cert, keyPem: key } = this.rules.key();
    const socket = connect({
      ...place,
      cert,
      key,
      ALPNProtocols: ['h2'],
      minVersion: 'TLSv1.3',
      rejectUnauthorized: false,
    });
    socket.setKeepAlive(true, tunnelLimits.keepAliveMs).on('error', () => {});
    const timer = this.clock.after(tunnelLimits.attemptMs, () => socket.destroy(new Error('timed out')));
    await once(socket, 'secureConnect').finally(() => timer.cancel());
    if (fingerprintOf(socket.getPeerX509Certificate()) !== fingerprint || this.#isClosed) {
      socket.destroy();
      throw new Error('another certificate');
    }
    const options = { ...sessionOptions, peerMaxConcurrentStreams: tunnelLimits.connectionsMax };
    const session = connectHttp2('https://gateway', { ...options, createConnection: () => socket });
    const idle = new IdleTimer(this.clock, IDLE_MS, () => session.close());
    this.#open.set(session, { fingerprint, idle });
    session.on('error', () => {}).on('close', () => this.#open.delete(session) && idle.cancel());
    session.on('connect', () => session.setLocalWindowSize(tunnelLimits.sessionWindowBytes));
    return session;
  }
}

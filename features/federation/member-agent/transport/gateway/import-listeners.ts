/** A port for each port of an imported Service, at which this cluster's clients enter the gateway. */
import { createSocket, type RemoteInfo, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import type { ClientHttp2Stream } from 'node:http2';
import { createServer, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type Clock, sleep } from '../../../../../runtime/process/clock.js';
import { SharedSlots } from '../../../../../runtime/process/shared-slots.js';
import { type ObjectKey, splitKey } from '../../../../../schemas/meta/object.js';
import { gatewayPorts } from '../../../../../schemas/multicluster/multicluster-service.js';
import type { GatewayRules, Target } from '../../services/service-gateway.js';
import { receiveDatagrams, sendDatagram } from './datagrams.js';
import { bindFreePort } from './free-port.js';
import { IdleTimer } from './idle-timer.js';
import type { PeerSessions } from './peer-sessions.js';
import { pathOf, splice, tcpOptions, tunnelLimits } from './tunnel-protocol.js';

/** A new pod may connect before the API has its address. */
const UNKNOWN_CLIENT_MS = 3_000;
const POLL_MS = 100;
/** Strangers must not use up the connections. */
const UNKNOWN_CLIENTS_MAX = 256;
const FLOW_IDLE_MS = 30_000;
const EARLY_DATAGRAMS_MAX = 8;

interface Listener {
  readonly port: number;
  close(): void;
}

export class ImportListeners {
  readonly #listeners = new Map<ObjectKey, Map<string, Listener>>();
  readonly #connections = new SharedSlots(tunnelLimits.connectionsMax / 2);
  readonly #ports = new SharedSlots(gatewayPorts.count / 2);
  #unknownClients = 0;
  #isClosed = false;

  constructor(
    private readonly rules: GatewayRules,
    private readonly sessions: PeerSessions,
    private readonly clock: Clock,
  ) {}

  /** Calls for one Service must not overlap. */
  async listen(address: string, service: ObjectKey, targets: readonly Target[]): Promise<number[]> {
    const listeners = this.#listeners.get(service) ?? new Map<string, Listener>();
    const wanted = new Map(targets.map((target) => [address + pathOf(target), target]));
    for (const [id, listener] of listeners) if (!wanted.has(id) && listeners.delete(id)) listener.close();
    if (wanted.size > 0) this.#listeners.set(service, listeners);
    else this.#listeners.delete(service);
    for (const [id, target] of wanted) if (!listeners.has(id)) listeners.set(id, await this.#bind(address, target));
    if (this.#isClosed) this.close();
    return Array.from(wanted.keys(), (id) => listeners.get(id)!.port);
  }

  close(): void {
    this.#isClosed = true;
    for (const listeners of this.#listeners.values()) for (const listener of listeners.values()) listener.close();
    this.#listeners.clear();
  }

  async #bind(address: string, target: Target): Promise<Listener> {
    const free = this.#ports.tryTake(splitKey(target.service).namespace);
    if (!free) throw new Error("the namespace has used its share of the gateway's ports: export fewer ports");
    const listener = await bindFreePort(pathOf(target), (port) =>
      target.protocol === 'UDP' ? this.#bindUdp(address, port, target) : this.#bindTcp(address, port, target),
    ).catch((error: unknown) => {
      free();
      throw error;
    });
    const close = () => {
      free();
      listener.close();
    };
    return { port: listener.port, close };
  }

  async #bindTcp(address: string, port: number, target: Target): Promise<Listener> {
    const server = createServer(tcpOptions, (socket) => void this.#accept(socket, address, target));
    await once(server.on('error', () => {}).listen(port, address), 'listening');
    return { port, close: () => void server.close() };
  }

  async #accept(socket: Socket, address: string, target: Target): Promise<void> {
    socket.on('error', () => {});
    const stream = await this.#open(address, target, socket.remoteAddress ?? '');
    if (socket.destroyed) stream?.destroy(new Error('the client is gone'));
    else if (stream) splice(socket, stream);
    else socket.resetAndDestroy();
  }

  async #bindUdp(address: string, port: number, target: Target): Promise<Listener> {
    const socket = createSocket('udp4').on('error', () => {});
    await once(socket.bind(port, address), 'listening').catch((error: unknown) => {
      socket.close();
      throw error;
    });
    const flows = new Map<string, (datagram: Buffer) => void>();
    socket.on('message', (datagram, client) => {
      const id = `${client.address} ${client.port}`;
      if (!flows.has(id))
        flows.set(
          id,
          this.#startFlow(
            socket,
            client,
            () => this.#open(address, target, client.address),
            () => flows.delete(id),
          ),
        );
      flows.get(id)!(datagram);
    });
    return { port, close: () => void socket.close() };
  }

  #startFlow(
    socket: UdpSocket,
    client: RemoteInfo,
    open: () => Promise<ClientHttp2Stream | undefined>,
    onEnd: () => void,
  ) {
    const early: Buffer[] = [];
    let opened: ClientHttp2Stream | undefined;
    let idle: IdleTimer | undefined;
    const run = async () => {
      const stream = (opened = await open());
      if (!stream) return;
      idle = new IdleTimer(this.clock, FLOW_IDLE_MS, () => stream.destroy());
      for (const datagram of early.splice(0)) sendDatagram(stream, datagram);
      await receiveDatagrams(stream, (datagram, done) => {
        idle?.touch();
        socket.send(datagram, client.port, client.address, done);
      });
      idle.cancel();
    };
    void run().finally(onEnd);
    return (datagram: Buffer) => {
      idle?.touch();
      if (opened) sendDatagram(opened, datagram);
      else if (early.length < EARLY_DATAGRAMS_MAX) early.push(datagram);
    };
  }

  /** Tries another cluster if one fails, since the client has sent nothing to it yet. Never rejects. */
  async #open(address: string, target: Target, client: string): Promise<ClientHttp2Stream | undefined> {
    if (client !== address && !(await this.#isLocal(client))) return undefined;
    const free = this.#connections.tryTake(splitKey(target.service).namespace);
    if (!free) return undefined;
    for (const gateway of this.rules.gatewaysFor(target, client)) {
      const stream = await this.sessions.open(gateway, target, client).catch(() => undefined);
      if (stream && !stream.destroyed) return stream.on('close', free);
    }
    free();
    return undefined;
  }

  /** The port is on a node's address, where other machines can reach it. */
  async #isLocal(client: string): Promise<boolean> {
    if (this.rules.isLocal(client)) return true;
    if (Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === client))) return true;
    if (this.#unknownClients >= UNKNOWN_CLIENTS_MAX) return false;
    this.#unknownClients++;
    for (let ms = 0; ms < UNKNOWN_CLIENT_MS && !this.rules.isLocal(client); ms += POLL_MS)
      await sleep(this.clock, POLL_MS);
    this.#unknownClients--;
    return this.rules.isLocal(client);
  }
}

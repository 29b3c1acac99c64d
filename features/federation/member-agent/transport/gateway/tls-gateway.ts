/** The gateway on real sockets. It is loaded when a member first exports or imports a Service. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { Clock } from '../../../../../runtime/process/clock.js';
import type { Random } from '../../../../../runtime/process/random.js';
import type { MemberGateway } from '../../../../../schemas/multicluster/multicluster-service.js';
import type { ObjectKey } from '../../../../../schemas/meta/object.js';
import type { GatewayKey, GatewayRules, ServiceGateway, Target } from '../../services/service-gateway.js';
import { ExportServer } from './export-server.js';
import { ImportListeners } from './import-listeners.js';
import { type ParseAddress, PeerSessions } from './peer-sessions.js';
import { newGatewayKey } from './tunnel-protocol.js';

const DISCARD_PORT = 9;

export class TlsGateway implements ServiceGateway {
  readonly #sessions: PeerSessions;
  readonly #listeners: ImportListeners;
  #serving: { readonly server: ExportServer; readonly port: number } | undefined;
  #isClosed = false;

  constructor(
    private readonly rules: GatewayRules,
    private readonly ports: { readonly clock: Clock; readonly random: Random; readonly parseAddress?: ParseAddress },
  ) {
    this.#sessions = new PeerSessions(rules, ports.clock, ports.parseAddress);
    this.#listeners = new ImportListeners(rules, this.#sessions, ports.clock);
  }

  newKey(): GatewayKey {
    return newGatewayKey(this.ports.random);
  }

  async addressToward(node: string): Promise<string> {
    const socket = createSocket('udp4');
    try {
      socket.connect(DISCARD_PORT, node);
      await once(socket, 'connect');
      return socket.address().address;
    } finally {
      socket.close();
    }
  }

  async serve(address: string): Promise<number> {
    if (this.#serving?.server.address === address) return this.#serving.port;
    const server = new ExportServer(this.rules, address);
    const port = await server.listen();
    this.#serving?.server.close();
    this.#serving = { server, port };
    if (this.#isClosed) server.close();
    return port;
  }

  listen(address: string, service: ObjectKey, targets: readonly Target[]): Promise<number[]> {
    return this.#listeners.listen(address, service, targets);
  }

  probe(gateway: MemberGateway): Promise<readonly ObjectKey[]> {
    return this.#sessions.probe(gateway);
  }

  enforce(): void {
    this.#serving?.server.enforce();
    this.#sessions.enforce();
  }

  close(): void {
    this.#isClosed = true;
    this.#serving?.server.close();
    this.#sessions.close();
    this.#listeners.close();
  }
}

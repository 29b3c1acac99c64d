/**
 * Serves the kubelet ports of nodes that have no gateway. Such a node only relays each connection. TLS ends here, so
 * the node holds no serving key and never sees its clients' tokens.
 */
import { connect } from 'node:net';
import { pipeline } from 'node:stream/promises';
import type { Bus } from '../../bus/bus.js';
import { makeCertificate } from '../../gateway/access/certificate.js';
import { validityOf } from '../../gateway/access/certificate-lifetime.js';
import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import { trustedPem } from '../../gateway/access/stored-ca.js';
import type { RequestHandler } from '../../gateway/api-request.js';
import type { TlsFiles } from '../../gateway/http/https-server.js';
import { LazyHttpsServer } from '../../gateway/http/lazy-https-server.js';
import { isKubeletPath } from '../../gateway/nodes/node-access.js';
import type { NodeServer } from '../../gateway/nodes/node-server.js';
import { textResponse } from '../../gateway/respond.js';
import type { Random } from '../../runtime/process/random.js';
import { SharedSlots } from '../../runtime/process/shared-slots.js';
import { connectTo } from '../../runtime/services/destination.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { parseIp } from '../../schemas/go/ip-address.js';
import type { ApiCall } from '../../schemas/messages/node-link.js';
import type { Node } from '../../schemas/meta/object.js';

export interface KubeletTunnelDependencies {
  readonly bus: Pick<Bus, 'openStream'>;
  readonly random: Random;
  /** The gateway's current certificates. */
  certificates(): Pick<ClusterCertificates, 'ca' | 'server'>;
  readNode(name: string): Promise<Node | undefined>;
  handlerOf(node: string): Pick<NodeServer, 'handle' | 'upgrade'>;
}

/** Exists while its node has connections. */
interface NodeListener {
  readonly node: string;
  readonly address: string;
  readonly server: LazyHttpsServer;
  readonly port: Promise<number>;
  connections: number;
}

const LOOPBACK = '127.0.0.1';
/** For all nodes together. The connections may be unauthenticated, so they must leave bus streams for exec and logs. */
const CONNECTIONS_MAX = 4_096;

export class KubeletTunnels {
  readonly #listeners = new Map<string, NodeListener>();
  readonly #slots = new SharedSlots(CONNECTIONS_MAX / 2);

  constructor(private readonly deps: KubeletTunnelDependencies) {}

  /** Resolves once the connection that waits on the node is being served. */
  async accept({ node, id }: ApiCall): Promise<void> {
    const address = await this.#addressOf(node);
    const free = this.#slots.tryTake(node);
    if (!free) throw new ServiceUnavailableError('the gateway has too many connections to kubelet ports');
    const key = `${node}/${address}`;
    const listener = this.#listeners.get(key) ?? this.#listen(node, address);
    this.#listeners.set(key, listener);
    listener.connections++;
    const release = (): void => {
      free();
      if (--listener.connections > 0) return;
      this.#listeners.delete(key);
      void listener.server.stop();
    };
    try {
      const port = await listener.port;
      const client = await connectTo(this.deps.bus, { node, open: { kind: 'api', id } });
      const server = connect({ host: LOOPBACK, port, allowHalfOpen: true, noDelay: true });
      void Promise.allSettled([pipeline(client, server), pipeline(server, client)]).then(release);
    } catch (error) {
      release();
      throw error;
    }
  }

  /** Call after the gateway's certificates have changed. */
  renew(): void {
    for (const { server, node, address } of this.#listeners.values()) server.renew(this.#issue(node, address));
  }

  async stop(): Promise<void> {
    await Promise.all(Array.from(this.#listeners.values(), ({ server }) => server.stop()));
  }

  async #addressOf(node: string): Promise<string> {
    const { addresses, daemonEndpoints } = (await this.deps.readNode(node))?.status ?? {};
    const address = addresses?.find(({ type }) => type === 'InternalIP')?.address;
    if (daemonEndpoints?.kubeletEndpoint?.Port && address && parseIp(address)) return address;
    throw new ServiceUnavailableError(`Node ${node} does not report a kubelet port and an InternalIP`);
  }

  #listen(node: string, address: string): NodeListener {
    const kubelet = this.deps.handlerOf(node);
    // A node reports its own address. If it claims the API's, it must still be unable to receive or answer API requests.
    const handler: RequestHandler = {
      handle: async (request) =>
        isKubeletPath(request.target) ? kubelet.handle(request) : textResponse(404, '404 page not found\n'),
      upgrade: (request, socket, head) => kubelet.upgrade(request, socket, head),
    };
    const server = new LazyHttpsServer(handler, this.#issue(node, address));
    return { node, address, server, port: server.start(LOOPBACK, 0), connections: 0 };
  }

  /** The certificate has the validity of the gateway's own, so both are due for renewal together. */
  #issue(node: string, address: string): TlsFiles {
    const { ca, server } = this.deps.certificates();
    const names = { commonName: node, dnsNames: [node], addresses: [address] };
    const request = { ...names, ...validityOf(server.certificatePem), serial: this.deps.random.bytes(16) };
    return { ...makeCertificate({ ...request, use: 'server' }, ca), caPem: trustedPem(ca) };
  }
}

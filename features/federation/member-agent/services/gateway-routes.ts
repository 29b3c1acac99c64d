/** Decides who may connect through the gateway, and to where. */
import { hash } from 'node:crypto';
import type { Random } from '../../../../runtime/process/random.js';
import { isSamePort } from '../../../../schemas/multicluster/merge-exports.js';
import type { ExportedService, MemberGateway } from '../../../../schemas/multicluster/multicluster-service.js';
import { type ObjectKey, splitKey } from '../../../../schemas/meta/object.js';
import type { ClusterView } from './cluster-view.js';
import { portsOf, readyEndpointsOf } from './exported-service.js';
import type { KnownPeers } from './known-peers.js';
import type { OwnExports } from './own-exports.js';
import type { PeerHealth } from './peer-health.js';
import type { Backend, GatewayKey, GatewayRules, Target } from './service-gateway.js';

/** How many endpoints or clusters one connection tries. */
const ATTEMPTS_MAX = 3;

export interface GatewayRoutesDependencies {
  readonly view: ClusterView;
  readonly own: OwnExports;
  readonly peers: KnownPeers;
  readonly health: PeerHealth;
  readonly random: Random;
  readonly key: () => GatewayKey;
}

const hasPort = ({ ports, type }: ExportedService, target: Target) =>
  type === 'ClusterSetIP' && ports.some((port) => isSamePort(port, target));

export class GatewayRoutes implements GatewayRules {
  constructor(private readonly deps: GatewayRoutesDependencies) {}

  key(): GatewayKey {
    return this.deps.key();
  }

  isPeer(fingerprint: string): boolean {
    return this.deps.peers.withFingerprint(fingerprint).length > 0;
  }

  isExportedTo(fingerprint: string, service: ObjectKey): boolean {
    const { own, peers } = this.deps;
    const { namespace = '' } = splitKey(service);
    return (
      own.published.has(service) && peers.withFingerprint(fingerprint).some(({ barred }) => !barred.includes(namespace))
    );
  }

  readyFor(fingerprint: string): ObjectKey[] {
    const { own } = this.deps;
    const isReady = (key: ObjectKey) =>
      own.slicesOf(key).some(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready !== false));
    return [...own.published.keys()].filter((key) => this.isExportedTo(fingerprint, key) && isReady(key));
  }

  backendsFor(fingerprint: string, target: Target, client: string): Backend[] {
    const { own } = this.deps;
    const service = this.isExportedTo(fingerprint, target.service) && own.published.get(target.service);
    if (!service || !hasPort(service, target)) return [];
    const backends = own.slicesOf(target.service).flatMap((slice) => {
      const port = portsOf(slice.ports).find(
        ({ name, protocol }) => name === target.name && protocol === target.protocol,
      );
      return port ? readyEndpointsOf(slice).map(({ address }) => ({ address, port: port.port })) : [];
    });
    return this.#choose(backends, ({ address }) => address, service.affinitySeconds ? fingerprint + client : undefined);
  }

  gatewaysFor(target: Target, client: string): MemberGateway[] {
    const { peers, health } = this.deps;
    const sources = peers.exportsOf(target.service).filter(({ service }) => hasPort(service, target));
    // Until its first probe has ended, a peer is worth trying.
    const isUsable = (peer: string) => health.of(peer) === undefined || health.of(peer)?.ready?.has(target.service);
    const gateways = sources.flatMap(
      ({ cluster }) => (isUsable(cluster) && peers.all.get(cluster)?.services.gateway) || [],
    );
    const isSticky = sources.some(({ service }) => service.affinitySeconds);
    return this.#choose(gateways, ({ fingerprint }) => fingerprint, isSticky ? client : undefined);
  }

  isLocal(address: string): boolean {
    return this.deps.view.isLocal(address);
  }

  /** With a client, this is rendezvous hashing, so that few clients move when the items change. */
  #choose<T>(items: readonly T[], idOf: (item: T) => string, client: string | undefined): T[] {
    const rankOf = (item: T) =>
      client === undefined ? this.deps.random.next() : hash('sha1', `${client} ${idOf(item)}`, 'buffer').readUInt32BE();
    const ranked = items.map((item) => ({ item, rank: rankOf(item) })).sort((a, b) => a.rank - b.rank);
    return ranked.slice(0, ATTEMPTS_MAX).map(({ item }) => item);
  }
}

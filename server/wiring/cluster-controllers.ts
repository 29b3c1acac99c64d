/** The controllers of a cluster. Embedded and multi-process clusters run the same ones. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import { controllerShards } from '../../actors/controllers/registry.js';
import { Heartbeats } from '../../actors/node-links/heartbeats.js';
import { NodeSites } from '../../actors/node-links/sites/node-sites.js';
import { customVersion } from '../../gateway/versions/custom-version.js';
import { BusDirectory } from '../../runtime/actor/bus-directory.js';
import { RemoteApis } from '../../runtime/aggregation/remote-apis.js';
import { RemoteServers } from '../../runtime/aggregation/remote-servers.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import { callMonitoring } from '../../runtime/metrics/monitoring-call.js';
import type { ControllerShard } from '../../runtime/reconcile/controller-shard.js';
import { NodeDirectories } from '../../runtime/reconcile/node-directories.js';
import type { CallDestination } from '../../runtime/services/destination-call.js';
import { UsageReader } from '../../runtime/usage/usage-reader.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { createPostJson } from '../../runtime/webhooks/post-json.js';
import type { AuctioneerProtocol } from '../../schemas/messages/auction.js';
import type { ClusterFacts } from './cluster-actors.js';
import { StoreNamespaceGuards } from './store-namespace-guards.js';
import { HOST_PARTS, PORTS, type WiringPorts } from './wiring-ports.js';
import type { HostParts } from '../../features/feature.js';

/** Longer than the auctioneer waits for its bidders. */
const DRY_RUN_MS = 5_000;

@injectable()
export class ClusterControllers {
  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(KindCatalog) private readonly kinds: KindCatalog,
    @inject(Heartbeats) private readonly heartbeats: Heartbeats,
    @inject(NodeSites) private readonly sites: NodeSites,
    @inject(BusDirectory) private readonly directory: BusDirectory,
    @inject(UsageReader) private readonly usage: UsageReader,
    @inject(RemoteApis) private readonly apis: RemoteApis,
    @inject(RemoteServers) private readonly servers: RemoteServers,
    @inject(TypeCaches) private readonly caches: TypeCaches,
    @inject(HOST_PARTS) private readonly parts: readonly HostParts[],
  ) {}

  shards(facts: ClusterFacts): readonly ControllerShard[] {
    const { rangesSeed, tokens, csrSigner, frontProxy, podRanges, balancerPool, nodeGraceMs } = facts;
    const { kinds, caches } = this;
    const { bus, random } = this.ports;
    const call: CallDestination = async (to, request) =>
      (await import('../../runtime/services/destination-call.js')).callDestination(
        { bus, caches, random },
        to,
        request,
      );
    const callPrometheus: CallDestination = (to, request) =>
      (to.url ?? to.secretName) ? call(to, request) : callMonitoring(bus, 'prometheus', { method: 'POST', ...request });
    const post = createPostJson(bus);
    return controllerShards({
      kinds: this.kinds,
      heartbeats: this.heartbeats,
      sites: this.sites,
      explainPlacement: (key) =>
        this.directory.ref<AuctioneerProtocol>('auctioneer', 'main').explain({ key }, DRY_RUN_MS),
      directories: new NodeDirectories(this.ports.bus),
      usage: this.usage,
      builtInMetrics: { bus, caches, kinds, callPrometheus },
      toStorageVersion: (type, object) => customVersion(type.stored, type, { caches, random, post }).stored(object),
      records: this.ports.store,
      tokens,
      ca: csrSigner,
      apis: this.apis,
      servers: this.servers,
      frontProxy,
      get caCertificatePem() {
        return facts.caCertificatePem;
      },
      rangesSeed,
      podRanges,
      balancerPool,
      nodeGraceMs,
      fastReplacement: facts.fastReplacement,
      imagePullsMax: facts.imagePullsMax,
      featureControllers: () => this.parts.flatMap((parts) => parts.controllers?.(facts.process) ?? []),
      memberBids: this.parts.find(({ memberBids }) => memberBids)?.memberBids,
      namespaceGuards: new StoreNamespaceGuards(this.ports.store),
    });
  }
}

/** Assembles and starts a process's API server from the components of the composition root. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import { ResourceActor } from '../../actors/resources/resource-actor.js';
import { PolledUserRegistry } from '../../gateway/access/polled-user-registry.js';
import { retryWhileUnavailable } from '../../runtime/views/retry-while-unavailable.js';
import { AccessLease } from '../../gateway/access/access-lease.js';
import { AllowAuthenticated } from '../../gateway/access/authorizer.js';
import { BootstrapTokens } from '../../gateway/access/bootstrap-tokens.js';
import type { ClusterCertificates } from '../../gateway/access/certificates.js';
import { trustedPem } from '../../gateway/access/stored-ca.js';
import type { ServiceAccountTokens } from '../../gateway/access/service-account-tokens.js';
import { DelegatedTokens } from '../../gateway/access/delegated-tokens.js';
import { TokenChain } from '../../gateway/access/token-chain.js';
import type { HealthCheck } from '../../gateway/discovery/health.js';
import { versionInfo } from '../../gateway/discovery/version.js';
import { Fairness } from '../../gateway/fairness/fairness.js';
import { type GatewayOptions, GatewayServer } from '../../gateway/gateway-server.js';
import { OfferedTypes } from '../../gateway/offered/offered-types.js';
import type { SecuritySettings } from '../../gateway/resource-call.js';
import { HttpProxy } from '../../gateway/streams/proxy/http-proxy.js';
import { LazyStreams } from '../../gateway/streams/lazy-streams.js';
import { BusDirectory } from '../../runtime/actor/bus-directory.js';
import { RemoteApis } from '../../runtime/aggregation/remote-apis.js';
import { RemoteServers } from '../../runtime/aggregation/remote-servers.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import { isEncrypted } from '../../runtime/snapshots/encryption/is-encrypted.js';
import { UsageReader } from '../../runtime/usage/usage-reader.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { createPostJson } from '../../runtime/webhooks/post-json.js';
import { ProcessAuthorizer } from '../../admission/permissions/process-authorizer.js';
import type { HostClockOffset } from '../../schemas/clock-offset.js';
import type { UnsupportedHost } from '../../schemas/messages/hosts.js';
import type { NodeLinkProtocol } from '../../schemas/messages/node-link.js';
import type { Draft } from '../../runtime/writes/resource-client.js';
import { USER_REGISTRY } from '../../schemas/kinds/access/user-registry.js';
import { bootstrapObjects } from '../../schemas/kinds/core/bootstrap-objects.js';
import { joinHostPort, localHostOf } from '../../schemas/addresses/listen-address.js';
import { apiServiceOf } from '../../schemas/addresses/service-ranges.js';
import { reconcileApiEndpoints, withdrawApiEndpoint } from './api-endpoint-reconciler.js';
import { type ApiServiceReconciler, reconcileApiService } from './api-service-reconciler.js';
import type { Authorization } from '../auth/authorization.js';
import { reconcileFlowControl } from './flow-control-reconciler.js';
import { addressForPods } from '../process/machine-address.js';
import { createDirectBinder, PodAwards } from './pod-awards.js';
import type { Cleanups } from '../process/process-ports.js';
import { type ServedApi, tlsOf } from '../auth/served-certificates.js';
import { troupeVersion } from '../process/version.js';
import { ComponentClients } from '../wiring/component-clients.js';
import { PORTS, type WiringPorts } from '../wiring/wiring-ports.js';
import { listen } from '../process/listen.js';
import { type AccessControls } from './access-controls.js';
import { gatewaySeries } from './gateway-series.js';
import { addProcessSeries } from '../process/process-series.js';
import { bundles, queries } from './served-extensions.js';
import type { GatewayParts } from '../../features/feature.js';
import { features } from '../features.js';
import { applyBundleSwitches } from './bundle-switches.js';

export interface ApiAccess {
  readonly tokens: ServiceAccountTokens;
  readonly certificates: ClusterCertificates;
  readonly healthChecks?: readonly HealthCheck[];
  readonly findClockOffsets?: (() => readonly HostClockOffset[]) | undefined;
  readonly findUnsupportedHosts?: (() => readonly UnsupportedHost[]) | undefined;
  readonly authorization?: Authorization | undefined;
  readonly controls?: AccessControls;
  readonly goawayChance?: number | undefined;
}

export interface ApiFacts extends ApiAccess {
  readonly host: string;
  /** Tried in order; 0 picks a free one. */
  readonly ports: readonly number[];
  readonly serviceRange: string;
  readonly serviceRange6?: string | undefined;
  /** If `host` is a loopback address, the endpoint of the API's Service is its cluster IP, which every node serves. */
  readonly advertisesClusterIp?: boolean | undefined;
  /** Creates those of the objects that are missing. */
  readonly ensure: (objects: readonly Draft[]) => Promise<void>;
}

/** A node link replies from memory. This leaves time for its shard to move to another host. */
const LINK_REPORT_MS = 5_000;
/** How long a stopping gateway waits for one more request on idle connections, if other gateways may take over. */
const IDLE_GRACE_MS = 1_000;

@injectable()
export class ApiServerFactory {
  readonly #userRegistry: PolledUserRegistry | undefined;

  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(TypeCaches) private readonly caches: TypeCaches,
    @inject(LiveViews) private readonly views: LiveViews,
    @inject(KindCatalog) private readonly kinds: KindCatalog,
    @inject(BusDirectory) private readonly directory: BusDirectory,
    @inject(ComponentClients) private readonly clients: ComponentClients,
    @inject(ResourceActor) private readonly rules: ResourceActor,
    @inject(UsageReader) private readonly usage: UsageReader,
    @inject(ProcessAuthorizer) private readonly permissions: ProcessAuthorizer,
    @inject(RemoteApis) private readonly apis: RemoteApis,
    @inject(RemoteServers) private readonly servers: RemoteServers,
  ) {
    this.#userRegistry = caches.isSoleWriter ? undefined : new PolledUserRegistry(caches, ports.clock);
  }

  /** The gateway's dependencies, whether or not it listens on a socket. */
  gatewayOptions(): GatewayOptions {
    const { clock, random, turn, logger } = this.ports;
    const caches = this.caches;
    const client = this.clients.clientFor('gateway');
    const awards = this.ports.isApiOnly ? undefined : new PodAwards(this.directory, caches);
    return {
      catalog: this.kinds,
      rules: this.rules,
      clock,
      random,
      turn,
      logger,
      caches,
      accessLease: caches.isSoleWriter ? undefined : new AccessLease(caches, clock, this.#userRegistry),
      userRegistry: this.#userRegistry,
      client,
      version: versionInfo(troupeVersion, platform(), process.versions.node),
      podBinder: awards ?? createDirectBinder(client),
      placements: awards,
      omitsItemTypeMeta: this.ports.omitsItemTypeMeta,
      readLinkReport: (node) => this.directory.ref<NodeLinkProtocol>('node-link', node).describe({}, LINK_REPORT_MS),
      usage: this.usage,
      queries,
      nodeStreams: this.ports.bus,
      hostBus: this.ports.bus,
      containment: this.ports.containment,
      records: this.ports.store,
    };
  }

  /** Creates the server without starting it. */
  create(access: ApiAccess): GatewayServer {
    const { certificates, authorization, controls, goawayChance } = access;
    const roles = authorization?.authorizer;
    const authorizer = roles && controls?.authorizers ? controls.authorizers(roles, authorization.nodes) : roles;
    this.permissions.follow(authorizer ?? new AllowAuthenticated());
    const { bus, clock } = this.ports;
    const others = new BootstrapTokens(this.caches, clock, controls?.issued);
    const delegated = new DelegatedTokens(access.tokens, this.gatewayOptions().client, others);
    const tokens = new TokenChain(access.tokens, delegated);
    const proxy = new HttpProxy(bus);
    const fairness = new Fairness({ ...this.ports, caches: this.caches });
    const podStreams = new LazyStreams(async () => {
      const { StreamGateway } = await import('../../gateway/streams/stream-gateway.js');
      return new StreamGateway(bus, clock);
    });
    const streams = { podStreams, proxy, post: createPostJson(bus), fairness };
    const aggregation = { apis: this.apis, servers: this.servers, proxy };
    const healthChecks = [...(access.healthChecks ?? []), ...(authorization ? [authorization.healthCheck] : [])];
    const deps = { ...this.gatewayOptions(), goawayChance };
    const offered = new OfferedTypes(deps, bundles);
    const options = {
      ...deps,
      offered,
      tokens,
      tokenVerifier: tokens,
      ...streams,
      aggregation,
      healthChecks,
      findClockOffsets: access.findClockOffsets,
      findUnsupportedHosts: access.findUnsupportedHosts,
    };
    const { audited, anonymous, proxies } = controls ?? {};
    const traced = this.ports.tracing?.traceApi;
    const createProxy = (sessionsMax: number) => new HttpProxy(bus, sessionsMax);
    const context = { ...deps, bus, proxy, createProxy, caPem: (): string => server.tls.caPem };
    const added: GatewayParts = Object.assign({}, ...features.map((feature) => feature.gateway?.(context)));
    const metrics = this.ports.metrics?.gateway;
    const tls = { ...tlsOf(certificates), proxies };
    const readSecuritySettings = async (): Promise<SecuritySettings> => ({
      certificatePem: server.tls.certificatePem,
      caPem: server.tls.caPem,
      isAudited: audited !== undefined,
      isEncrypted: await isEncrypted(this.ports.store),
      isKeyFileRefused: this.ports.store.encryptionError?.() !== undefined,
    });
    const secured = { audited, anonymous, authorizer, readSecuritySettings };
    const server: GatewayServer = new GatewayServer({ ...options, ...added, ...secured, metrics, traced }, tls);
    addProcessSeries(server.core.metrics);
    server.core.metrics.collect(
      gatewaySeries(this.caches, () => ({ ca: server.tls.caPem, server: server.tls.certificatePem })),
    );
    return server;
  }

  /** Must precede the first request. */
  async #loadRevocations(cleanups: Cleanups): Promise<void> {
    if (this.caches.isSoleWriter) return void (await this.caches.of(USER_REGISTRY.type));
    await retryWhileUnavailable(this.ports.clock, async () => this.#userRegistry?.refresh());
    this.#userRegistry?.start();
    cleanups.push(() => this.#userRegistry?.stop());
  }

  /** Starts listening and creates the objects that every cluster has. Throws ListenError. */
  async serve(
    facts: ApiFacts,
    cleanups: Cleanups,
  ): Promise<ServedApi & { server: GatewayServer; port: number; apiService: ApiServiceReconciler }> {
    const { certificates, host, ports, ensure, authorization, serviceRange, serviceRange6 } = facts;
    const server = this.create(facts);
    await this.apis.start();
    await authorization?.follow(this.views);
    await this.#loadRevocations(cleanups);
    const { deps } = server.core.server;
    const switches = {
      ...deps,
      offered: deps.offered!,
      store: this.ports.store,
      isSoleWriter: this.caches.isSoleWriter,
    };
    cleanups.push(await applyBundleSwitches(switches, facts.controls?.disabledBundles ?? []));
    const machineAddress = addressForPods();
    const port = await listen({ start: (at, wanted) => server.start(at, wanted, machineAddress) }, host, ports);
    cleanups.push(() => server.stop(this.caches.isSoleWriter ? 0 : IDLE_GRACE_MS));
    for (const startListener of facts.controls?.listeners ?? []) await startListener?.(server, host);
    const caCertificatePem = trustedPem(certificates.ca);
    const service = apiServiceOf(serviceRange);
    const location = {
      apiHost: host,
      apiPort: port,
      machineAddress,
      serviceAddress: service.host,
      podListener: facts.advertisesClusterIp ? { address: service.host, port: service.port } : undefined,
    };
    const known = { caCertificatePem, serviceRange, serviceRange6, ...location };
    await ensure(bootstrapObjects(known));
    const reconcilerDeps = { ...this.ports, caches: this.caches, ensure };
    const apiService = await reconcileApiService(reconcilerDeps, known);
    cleanups.push(
      () => apiService.stop(),
      await reconcileFlowControl(reconcilerDeps, this.clients.clientFor('gateway')),
    );
    if (!reconcilerDeps.caches.isSoleWriter)
      cleanups.push(() => withdrawApiEndpoint(reconcilerDeps, known), reconcileApiEndpoints(reconcilerDeps, known));
    return { server, port, url: `https://${joinHostPort(localHostOf(host), port)}`, certificates, apiService };
  }
}

function platform(): string {
  return `${process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}`;
}

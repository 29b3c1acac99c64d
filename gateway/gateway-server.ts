/** Assembles the gateway and starts and stops its servers. */
import { Authenticator, type TokenVerifier } from './access/authenticator.js';
import { AllowAuthenticated, type Authorizer } from './access/authorizer.js';
import { USER_REGISTRY } from '../schemas/kinds/access/user-registry.js';
import { CertificateValidity } from './access/certificate-validity.js';
import { type AggregationDependencies, Aggregator } from './aggregation/aggregator.js';
import type { RequestHandler } from './api-request.js';
import { ApiServer } from './core.js';
import { Discovery, type LoadMetricsRoutes } from './discovery/discovery.js';
import { type HealthCheck, HealthChecks } from './discovery/health.js';
import { HealthResults } from './discovery/health-results.js';
import { createExpiryObserver, RequestMetrics } from './request-metrics.js';
import type { VersionInfo } from './discovery/version.js';
import { HttpsServer, type TlsFiles } from './http/https-server.js';
import { LazyHttpsServer } from './http/lazy-https-server.js';
import { NodeServer } from './nodes/node-server.js';
import type { PostJson } from '../runtime/webhooks/post-json.js';
import { advertisedHostOf, joinHostPort } from '../schemas/addresses/listen-address.js';
import type { GatewayDependencies } from './resource-call.js';
import { WatchHubs } from './watch/watch-hubs.js';
import { MetricsRegistry } from '../runtime/metrics/metrics-registry.js';

/** The gateway's dependencies. It creates the remaining GatewayDependencies itself. */
export interface GatewayOptions extends Omit<GatewayDependencies, 'watches' | 'authorizer' | 'post'> {
  readonly version: VersionInfo;
  /** Required for calling webhooks. */
  readonly post?: PostJson;
  /** Without it, aggregated APIs respond with 404. */
  readonly aggregation?: AggregationDependencies;
  readonly authorizer?: Authorizer;
  readonly tokenVerifier?: TokenVerifier;
  readonly healthChecks?: readonly HealthCheck[];
  readonly metrics?: MetricsRegistry | undefined;
  /** Without it, the paths below `/metrics` and `/monitoring` respond with 404. */
  readonly metricsRoutes?: LoadMetricsRoutes;
  /** Wraps the API with audit logging. */
  readonly audited?: ((core: GatewayCore) => RequestHandler) | undefined;
  /** Wraps the API with tracing. */
  readonly traced?: ((api: RequestHandler) => RequestHandler) | undefined;
  /** The share of HTTP/2 requests after which the client must reconnect, so that a load balancer can move it. */
  readonly goawayChance?: number | undefined;
}

const noWebhooks: PostJson = async () => {
  throw new Error('webhooks are not supported by this server');
};

/** The gateway without sockets, as the simulation runs it. */
export class GatewayCore {
  readonly server: ApiServer;
  readonly watches: WatchHubs;
  readonly metrics: MetricsRegistry;
  readonly authenticator: Authenticator;
  #address = 'localhost:6443';
  #isStopping = false;

  constructor(options: GatewayOptions) {
    const {
      version,
      post = noWebhooks,
      authorizer,
      tokenVerifier,
      healthChecks,
      metrics,
      metricsRoutes,
      aggregation,
      audited: _before,
      ...rest
    } = options;
    const { catalog, clock } = options;
    const aggregator = aggregation && new Aggregator(aggregation, catalog, clock);
    this.watches = new WatchHubs(clock, options.turn);
    const requests = new RequestMetrics();
    catalog.onChange((type, before) => {
      if (!catalog.byType(type)) requests.forget(type);
      if (before && before.versions !== catalog.customType(type)?.versions) this.watches.closeType(type);
    });
    options.caches.onRelease((cache) => this.watches.closeCache(cache));
    const { fairness } = options;
    this.metrics = metrics ?? new MetricsRegistry();
    this.metrics.collect(() => requests.text());
    this.metrics.collect(() => [this.watches.family(), ...(fairness?.counts.families(fairness.seats) ?? [])]);
    const shutdown: HealthCheck = {
      name: 'shutdown',
      endpoints: ['readyz'],
      failure: () => (this.#isStopping ? 'process is shutting down' : undefined),
    };
    const health = new HealthChecks([...(healthChecks ?? []), shutdown], new HealthResults(clock.now()));
    const address = () => this.#address;
    const served = { aggregator, offered: options.offered, metricsRoutes };
    const discovery = new Discovery(catalog, version, health, this.metrics, address, options.tokens, served);
    const deps = {
      ...rest,
      post,
      watches: this.watches,
      authorizer: authorizer ?? new AllowAuthenticated(),
      findHostFailure: () => healthChecks?.find(({ name }) => name === 'hosts')?.failure(),
    };
    const { caches, userRegistry } = options;
    const readRegistry = () =>
      userRegistry ? userRegistry.entry : caches.loaded(USER_REGISTRY.type)?.get(USER_REGISTRY.key);
    const validity = new CertificateValidity(clock, readRegistry, createExpiryObserver(this.metrics));
    this.authenticator = new Authenticator(tokenVerifier, validity);
    this.server = new ApiServer(deps, this.authenticator, discovery, requests, aggregator);
  }

  /** Closes watches cleanly and makes /readyz fail, so that load balancers stop sending requests. May be repeated. */
  beginShutdown(): void {
    this.watches.closeAll();
    if (!this.#isStopping) this.server.deps.federation?.stop();
    this.#isStopping = true;
  }

  /** The server address that discovery publishes. */
  set address(address: string) {
    this.#address = address;
  }
}

export class GatewayServer {
  readonly core: GatewayCore;
  /** The API with audit logging and tracing. */
  readonly api: RequestHandler;
  readonly #https: HttpsServer;
  readonly #others: LazyHttpsServer[] = [];
  #tls: TlsFiles;

  constructor(options: GatewayOptions, tls: TlsFiles) {
    this.#tls = tls;
    this.core = new GatewayCore(options);
    const api = options.audited?.(this.core) ?? this.core.server;
    this.api = options.traced?.(api) ?? api;
    this.#https = new HttpsServer(this.api, tls);
    const { goawayChance, random } = options;
    if (goawayChance) this.#https.shouldGoAway = () => random.next() < goawayChance;
    tls.proxies?.onChange(() => this.renewCertificates(this.#tls));
  }

  /**
   * Resolves with the port that it listens on; port 0 picks one. Discovery publishes `machineAddress` in place of a
   * wildcard host. Throws ListenError (`code` EADDRINUSE, one line).
   */
  async start(host: string, port: number, machineAddress?: string): Promise<number> {
    const chosen = await this.#https.start(host, port);
    this.core.address = joinHostPort(advertisedHostOf(host, machineAddress), chosen);
    return chosen;
  }

  /**
   * Creates a server for a node's kubelet API. The caller starts it on the node's address; it stops with the gateway.
   */
  serverOfNode(node: string): Pick<LazyHttpsServer, 'start' | 'stop'> {
    return this.#addServer(this.handlerOfNode(node));
  }

  handlerOfNode(node: string): NodeServer {
    const { server, authenticator } = this.core;
    return new NodeServer(node, server.deps, authenticator);
  }

  /** Creates a server for the same API on another address. The caller starts it; it stops with the gateway. */
  serverForPods(): Pick<LazyHttpsServer, 'start'> {
    return this.#addServer(this.api);
  }

  #addServer(handler: RequestHandler): LazyHttpsServer {
    const made = new LazyHttpsServer(handler, this.#tls);
    this.#others.push(made);
    return made;
  }

  /** The certificates that it currently serves. */
  get tls(): TlsFiles {
    return this.#tls;
  }

  /** Replaces the TLS certificates but keeps the trusted proxies. */
  renewCertificates(tls: Omit<TlsFiles, 'proxies'>): void {
    this.#tls = { ...tls, proxies: this.#tls.proxies };
    for (const server of [this.#https, ...this.#others]) server.renew(this.#tls);
  }

  /** Closes watches cleanly, waits for running requests, then closes the servers. */
  async stop(idleGraceMs = 0): Promise<void> {
    const begin = () => this.core.beginShutdown();
    await Promise.all([this.#https.stop(idleGraceMs, begin), ...this.#others.map((server) => server.stop(begin))]);
  }
}

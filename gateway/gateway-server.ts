/** The gateway as a process part: what wiring starts and stops. */
import { Authenticator, type TokenVerifier } from './access/authenticator.js';
import { AllowAuthenticated, type Authorizer } from './access/authorizer.js';
import { CertificateValidity } from './access/certificate-validity.js';
import { type AggregationParts, Aggregator } from './aggregation/aggregator.js';
import type { RequestHandler } from './api-request.js';
import { ApiServer } from './core.js';
import { Discovery } from './discovery/discovery.js';
import { type HealthCheck, HealthChecks } from './discovery/health.js';
import { HealthResults } from './discovery/health-results.js';
import { RequestMetrics } from './discovery/request-metrics.js';
import type { VersionInfo } from './discovery/version.js';
import { HttpsServer, type TlsFiles } from './http/https-server.js';
import { LateHttpsServer } from './http/late-https-server.js';
import { NodeServer } from './nodes/node-server.js';
import type { PostJson } from '../runtime/webhooks/post-json.js';
import { advertisedHostOf, joinHostPort } from '../schemas/network/listen-address.js';
import type { GatewayParts } from './resource-call.js';
import { WatchHubs } from './watch/watch-hubs.js';

/** What a gateway is made of. The rest of GatewayParts it makes itself. */
export interface GatewayOptions extends Omit<GatewayParts, 'watches' | 'authorizer' | 'post'> {
  readonly version: VersionInfo;
  /** No webhook can be called without it. */
  readonly post?: PostJson;
  /** APIs of other servers. They are 404 without. */
  readonly aggregation?: AggregationParts;
  readonly authorizer?: Authorizer;
  readonly tokenVerifier?: TokenVerifier;
  readonly healthChecks?: readonly HealthCheck[];
  readonly metrics?: RequestMetrics;
  /** Stands before the API and keeps an audit log. */
  readonly audited?: ((core: GatewayCore) => RequestHandler) | undefined;
}

const noWebhooks: PostJson = async () => {
  throw new Error('webhooks are not supported by this server');
};

/** The gateway's core without sockets: what the simulation drives. */
export class GatewayCore {
  readonly server: ApiServer;
  readonly watches: WatchHubs;
  readonly metrics: RequestMetrics;
  readonly authenticator: Authenticator;
  #address = 'localhost:6443';
  #isEnding = false;

  constructor(options: GatewayOptions) {
    const {
      version,
      post = noWebhooks,
      authorizer,
      tokenVerifier,
      healthChecks,
      metrics,
      aggregation,
      audited: _before,
      ...rest
    } = options;
    const { catalog, clock } = options;
    const aggregator = aggregation && new Aggregator(aggregation, catalog, clock);
    this.watches = new WatchHubs(clock, options.turn);
    catalog.onChange((type, before) => {
      if (before && before.versions !== catalog.customType(type)?.versions) this.watches.endOf(type);
    });
    this.metrics = metrics ?? new RequestMetrics();
    this.metrics.add(() => this.watches.metricsText());
    this.metrics.add(() => options.fairness?.metricsText() ?? '');
    const shutdown: HealthCheck = {
      name: 'shutdown',
      endpoints: ['readyz'],
      failure: () => (this.#isEnding ? 'process is shutting down' : undefined),
    };
    const health = new HealthChecks([...(healthChecks ?? []), shutdown], new HealthResults(clock.now()));
    const address = () => this.#address;
    const served = { aggregator, offered: options.offered };
    const discovery = new Discovery(catalog, version, health, this.metrics, address, options.tokens, served);
    const parts = { ...rest, post, watches: this.watches, authorizer: authorizer ?? new AllowAuthenticated() };
    this.authenticator = new Authenticator(tokenVerifier, new CertificateValidity(clock, options.caches));
    this.server = new ApiServer(parts, this.authenticator, discovery, this.metrics, aggregator);
  }

  /** Ends watches cleanly. From now on load balancers are told to send nothing more. */
  end(): void {
    this.#isEnding = true;
    this.watches.endAll();
  }

  /** What discovery says of where the server is. */
  set address(address: string) {
    this.#address = address;
  }
}

export class GatewayServer {
  readonly core: GatewayCore;
  readonly #api: RequestHandler;
  readonly #https: HttpsServer;
  readonly #others: LateHttpsServer[] = [];
  #tls: TlsFiles;

  constructor(options: GatewayOptions, tls: TlsFiles) {
    this.#tls = tls;
    this.core = new GatewayCore(options);
    this.#api = options.audited?.(this.core) ?? this.core.server;
    this.#https = new HttpsServer(this.#api, tls);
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

  /** For the node's own side, as a kubelet serves it: to be started where the node is. It stops with the gateway. */
  serverOfNode(node: string): Pick<LateHttpsServer, 'start'> {
    const { server, authenticator } = this.core;
    return this.#another(new NodeServer(node, server.parts, authenticator));
  }

  /** The same API at a further address, to be started there. It stops with the gateway. */
  serverForPods(): Pick<LateHttpsServer, 'start'> {
    return this.#another(this.#api);
  }

  #another(handler: RequestHandler): LateHttpsServer {
    const made = new LateHttpsServer(handler, this.#tls);
    this.#others.push(made);
    return made;
  }

  /** Who may name users stays as it is. */
  renewCertificates(tls: Omit<TlsFiles, 'proxies'>): void {
    this.#tls = { ...tls, proxies: this.#tls.proxies };
    for (const server of [this.#https, ...this.#others]) server.renew(this.#tls);
  }

  /** Ends watches cleanly, lets requests finish, then closes. */
  async stop(): Promise<void> {
    this.core.end();
    await Promise.all([this.#https, ...this.#others].map((server) => server.stop()));
  }
}

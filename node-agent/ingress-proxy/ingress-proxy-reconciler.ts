/**
 * Reconciles this node's HAProxy with Ingresses, Gateways, Services and their endpoints. Changes that arrive during a
 * round are batched into the next one.
 */
import { getServers } from 'node:dns';
import type { Timer } from '../../runtime/process/clock.js';
import { routesNewClientsTo, type RoutingPlan, buildRoutingTable } from '../../networking/proxy/routing-plan.js';
import { mergePlans } from '../../networking/proxy/merge-plans.js';
import type { RoutingTable } from '../../networking/proxy/routing-table.js';
import type { IngressProxyStatus, UnavailableAddress } from '../../networking/proxy/ingress-proxy-status.js';
import { planIngresses } from '../../networking/ingress/ingress-plan.js';
import { referencedSecrets } from '../../networking/ingress/referenced-secrets.js';
import { servedClasses } from '../../networking/ingress/served-classes.js';
import type { NodeIngressProxy, UnavailableListener } from '../../networking/proxy/node-condition.js';
import { type ParsedSecret, parseSecret } from '../../networking/ingress/ingress-sources.js';
import { type ParsedCaBundle, readCaBundle } from '../../networking/proxy/read-ca-bundle.js';
import type { ConfigMap, Secret } from '../../schemas/meta/object.js';
import { ingressClassFeed, ingressFeed } from '../../schemas/messages/ingress-feeds.js';
import { ingressProxyNodeFeed, isIngressProxyNode } from '../../schemas/messages/ingress-proxy-node-feed.js';
import { INITIAL_POSITION } from '../../schemas/messages/node-link-feeds.js';
import { endpointSliceFeed, serviceFeed } from '../../schemas/messages/service-feeds.js';
import { zoneFeed } from '../../schemas/messages/zone-feed.js';
import { type ServedHosts, servedHostsOf, servedNames } from '../../networking/proxy/served-names.js';
import { SlicesByService } from '../../networking/services/slices-by-service.js';
import { NO_SUCH_ADDRESS, findUnavailableAddresses } from './unavailable-addresses.js';
import { type ProxyNodeContext, listenAddressesOf, podListenAddressesOf } from './haproxy/compile-table.js';
import { HaproxyDriver } from './haproxy/haproxy-driver.js';
import type { IngressProxyAgent, IngressProxyDependencies } from './lazy-ingress-proxy.js';
import { GatewaySubscriptions } from './gateway-subscriptions.js';
import { listeningEndpoints } from './listening-endpoints.js';
import { RequestLog } from './requests/request-log.js';
import { countRequests, requestMetrics } from './requests/request-metrics.js';
import { RouteMonitor } from './requests/route-monitor.js';
import { probeEndpoints } from '../network/probe-endpoints.js';
import type { FailingRoute } from '../../networking/proxy/failing-routes.js';
import type { ProbedEndpoint } from '../../networking/services/network-status.js';
import { isRenewalDue, ownCertificate, ownUser } from './own-identity.js';
import { ReadConfig } from './read-config.js';
import { certificateExpiries, buildIngressProxyStatus } from './build-status.js';

/** The debounce delay. A rollout changes several objects at once. */
const DEBOUNCE_MS = 20;
/** The interval for noticing that HAProxy was killed or installed, or that a port became free. */
const CHECK_INTERVAL_MS = 5_000;
const PORTS = { http: 80, https: 443 } as const;
const EMPTY: RoutingTable = { listeners: [], pools: {}, certificates: {} };

export type ProxyDriver = Pick<HaproxyDriver, 'serve' | 'isRunning' | 'listenAddresses' | 'terminate' | 'stop'>;

export class IngressProxyReconciler {
  readonly #feeds;
  readonly #slicesOf: SlicesByService;
  readonly #secrets: ReadConfig<Secret, ParsedSecret>;
  readonly #caBundles: ReadConfig<ConfigMap, ParsedCaBundle>;
  readonly #gateways: GatewaySubscriptions;
  readonly requests: RequestLog;
  readonly #monitor: RouteMonitor;
  #driver: ProxyDriver | undefined;
  #ownCertificate: string | undefined;
  #plan: RoutingPlan | undefined;
  /** Something other than endpoints may have changed since the plan was made. */
  #isPlanStale = true;
  /** The table that is being served. */
  #table = EMPTY;
  /** The plan and node zone from which `#table` was built. */
  #tableSource: { readonly plan: RoutingPlan; readonly zone: string | undefined } | undefined;
  /** Services whose endpoints may differ from those in the table. */
  #changedServices = new Set<string>();
  #isServedName = servedNames(EMPTY);
  #podsAddress: string | undefined;
  /** Listen addresses that another process uses or that this node does not have. */
  #taken: readonly UnavailableAddress[] = [];
  /** The entries of the table that HAProxy or the driver rejected. */
  #refused: readonly string[] = [];
  #problem: string | undefined;
  #changedMs: number | undefined;
  #debounceTimer: Timer | undefined;
  #checkTimer: Timer | undefined;
  #round: Promise<void> | undefined;
  #isStale = false;
  #stopped = false;

  /** `report` publishes the state of the node's ingress proxy. `driver` replaces HAProxy in the simulation. */
  constructor(
    private deps: IngressProxyDependencies,
    private readonly agent: IngressProxyAgent,
    private readonly report: (ingressProxy: NodeIngressProxy | undefined) => void,
    driver?: ProxyDriver,
  ) {
    this.#driver = driver;
    const { feeds, ingressSecrets, ingressCaBundles } = agent;
    const planFeeds = {
      ingresses: feeds.subscribe(ingressFeed),
      classes: feeds.subscribe(ingressClassFeed),
      services: feeds.subscribe(serviceFeed),
      nodes: feeds.subscribe(ingressProxyNodeFeed),
    };
    this.#feeds = { ...planFeeds, ends: feeds.subscribe(endpointSliceFeed), zones: feeds.subscribe(zoneFeed) };
    const { ends } = this.#feeds;
    this.#slicesOf = new SlicesByService(() => ends.items);
    for (const key of ends.items.keys()) this.#slicesOf.update(key); // The feed may already have items.
    this.#monitor = new RouteMonitor(deps.clock, deps.ports, () => report(this.#state()));
    this.requests = new RequestLog(deps.directory, deps.requestLog, (request) => this.#monitor.record(request));
    this.#secrets = new ReadConfig(ingressSecrets, ({ data }) => parseSecret(data));
    this.#caBundles = new ReadConfig(ingressCaBundles, ({ data }) => readCaBundle(data));
    this.#gateways = new GatewaySubscriptions(feeds, () => this.#replan());
    for (const feed of Object.values(planFeeds)) feed.onChange(() => this.#replan());
    ends.onChange((keys) => {
      for (const key of keys) for (const service of this.#slicesOf.update(key)) this.#changedServices.add(service);
      this.#wake();
    });
    ingressSecrets.onChange((key) => {
      if (this.#secrets.changed(key)) this.#replan();
    });
    ingressCaBundles.onChange((key) => {
      if (this.#caBundles.changed(key)) this.#replan();
    });
    this.#wake();
  }

  /** Also listens on an address that only this node's pods can reach. Idempotent. */
  openToPods(address: string): void {
    if (this.#podsAddress === address) return;
    this.#podsAddress = address;
    this.#wake();
  }

  /** Replaces the default listen addresses. */
  listenOn(addresses: readonly string[], reachedAt = this.deps.reachedAt): void {
    this.deps = { ...this.deps, addresses, reachedAt };
    this.#wake();
  }

  get hasTable(): boolean {
    return this.#table !== EMPTY;
  }

  get servedHosts(): ServedHosts {
    return { address: this.#podsAddress, hosts: servedHostsOf(this.#table) };
  }

  /** The address at which pods reach a hostname that the proxy serves; undefined for other names. */
  addressFor(name: string): string | undefined {
    return this.#isServedName(name) ? this.#podsAddress : undefined;
  }

  /**
   * Whether the proxy may still send new clients to a pod address. That is assumed until the first round ends, since
   * HAProxy has an earlier agent's configuration. A failing proxy returns false, so that it blocks nothing.
   */
  isRoutingTo(address: string): boolean {
    return this.#problem === undefined && (this.#changedMs === undefined || routesNewClientsTo(this.#table, address));
  }

  getStatus(): IngressProxyStatus {
    return buildIngressProxyStatus(this.#table, {
      ...this.deps,
      taken: this.#taken,
      notes: this.#plan?.notes ?? [],
      refused: this.#refused,
      problem: this.#problem,
      changedMs: this.#changedMs,
      failing: Object.fromEntries(this.#monitor.failing),
    });
  }

  /** By rule id. */
  get failingRoutes(): ReadonlyMap<string, FailingRoute> {
    return this.#monitor.failing;
  }

  /** Connects to the endpoints that get new clients, by pool id. It sends no request. */
  async probePools(ids: readonly string[]): Promise<Record<string, ProbedEndpoint[]>> {
    const { pools } = this.#table;
    const probes = ids
      .filter((id) => Object.hasOwn(pools, id))
      .map(async (id) => {
        const ends = pools[id]!.ends.filter(({ isLeaving }) => !isLeaving);
        return [id, await probeEndpoints([{ protocol: 'TCP', ends }])] as const;
      });
    return Object.fromEntries(await Promise.all(probes));
  }

  metrics(): string {
    return requestMetrics(this.#table, this.requests.counts, certificateExpiries(this.#table));
  }

  countRequests(source: string): ReadonlyMap<string, number> | undefined {
    return countRequests(this.#table, this.requests.counts, source);
  }

  /** Stops reconciling. HAProxy keeps running. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#debounceTimer?.cancel();
    this.#checkTimer?.cancel();
    await this.#round;
    this.#driver?.stop();
    await this.requests.stop();
    this.#monitor.stop();
  }

  #replan(): void {
    this.#isPlanStale = true;
    this.#wake();
  }

  #wake(): void {
    const { ingresses, classes, services, ends, nodes } = this.#feeds;
    // Until all feeds have synced, keep the configuration that an earlier agent left.
    const isKnown = [ingresses, classes, services, ends, nodes].every(({ position }) => position !== INITIAL_POSITION);
    this.#isStale = true;
    if (!isKnown || !this.#gateways.isKnown || this.#stopped || this.#round) return;
    this.#debounceTimer ??= this.deps.clock.after(DEBOUNCE_MS, () => {
      this.#debounceTimer = undefined;
      this.#isStale = false;
      this.#round = this.#reconcile().finally(() => {
        this.#round = undefined;
        if (this.#isStale) this.#wake();
        else this.#checkLater();
      });
    });
  }

  async #reconcile(): Promise<void> {
    const { logger, clock } = this.deps;
    this.#checkTimer?.cancel();
    try {
      if (this.#isPlanStale || !this.#plan) {
        this.#isPlanStale = false; // Later changes belong to the next round.
        this.#plan = await this.#getPlan();
      }
      const zone = this.#feeds.zones.items.get(this.deps.node);
      const table = this.#tableOf(this.#plan, zone);
      await this.#serve(table);
      if (table.listeners !== this.#table.listeners) this.#isServedName = servedNames(table);
      this.#table = table;
      this.#monitor.setTable(table);
      this.#tableSource = { plan: this.#plan, zone };
      this.#problem = undefined;
      this.#changedMs = clock.now();
    } catch (error) {
      const { message } = error as Error;
      [this.#isPlanStale, this.#tableSource] = [true, undefined];
      if (message !== this.#problem) {
        logger.warn({ error: message }, 'failed to update the ingress proxy');
        this.agent.recordEvent('Warning', 'EdgeFailed', message);
      }
      this.#problem = message;
    }
    this.report(this.#state());
  }

  async #getPlan(): Promise<RoutingPlan> {
    const { services, nodes } = this.#feeds;
    const classes = servedClasses(this.#feeds.classes.items);
    const isServing = isIngressProxyNode(nodes.items, this.deps.node);
    const own = isServing ? [...this.#feeds.ingresses.items].filter(([, { className }]) => classes.has(className)) : [];
    const named = own.flatMap(([key, item]) => referencedSecrets(key, item));
    const all = new Set([...named, ...(isServing ? this.#gateways.secrets : [])]);
    const now = this.deps.clock.monotonic();
    const bundles = new Set(isServing ? this.#gateways.caBundles : []);
    this.agent.ingressSecrets.retainOnly(all);
    this.agent.ingressCaBundles.retainOnly(bundles);
    await this.#secrets.follow(all, now);
    await this.#caBundles.follow(bundles, now);
    const sources = { services: services.items, secrets: this.#secrets.known };
    const caBundles = this.#caBundles.known;
    const ingresses = planIngresses({ ...sources, ingresses: own, classes, ports: PORTS });
    const { reachedAt: addresses } = this.deps;
    return isServing ? mergePlans(this.#gateways.plan({ ...sources, caBundles, addresses }), ingresses) : ingresses;
  }

  /** Rebuilds only the pools of Services whose endpoints changed. */
  #tableOf(plan: RoutingPlan, zone: string | undefined): RoutingTable {
    const changed = this.#changedServices;
    this.#changedServices = new Set(); // Later changes belong to the next round.
    const isSamePlan = plan === this.#tableSource?.plan && zone === this.#tableSource.zone;
    const unchangedPool = (id: string, service: string) =>
      isSamePlan && !changed.has(service) ? this.#table.pools[id] : undefined;
    const { items } = this.#feeds.services;
    return buildRoutingTable(
      plan,
      items,
      (service) => this.#slicesOf.of(service),
      { node: this.deps.node, zone },
      unchangedPool,
    );
  }

  async #serve(table: RoutingTable): Promise<void> {
    if (table.listeners.length === 0 && !this.#driver) {
      this.deps.onListening?.([]);
      const { removeIngressProxy } = await import('./remove-ingress-proxy.js');
      return removeIngressProxy(this.deps.directory);
    }
    this.#driver ??= await this.#createDriver();
    const nodeContext = await this.#resolveNodeContext(table, this.#driver);
    this.deps.onListening?.(listeningEndpoints(table, nodeContext));
    const isOpen = table.listeners.some((listener) =>
      listenAddressesOf(listener, nodeContext).some((address) => !nodeContext.taken.has(address)),
    );
    if (!isOpen) return this.#driver.terminate();
    this.#refused = (await this.#driver.serve(table, nodeContext)).refused;
    this.requests.read();
  }

  async #createDriver(): Promise<HaproxyDriver> {
    const executable = await this.deps.executable();
    if ('reason' in executable) throw new Error(executable.reason);
    return new HaproxyDriver({ ...this.deps, executable: executable.path });
  }

  /** An address that another process uses is skipped, and tried again later. */
  async #resolveNodeContext(
    table: RoutingTable,
    driver: ProxyDriver,
  ): Promise<ProxyNodeContext & { readonly taken: ReadonlySet<string> }> {
    const { directory, addresses, ports, reserved, clock, makeCertificate } = this.deps;
    const podsAddress = this.#podsAddress;
    const own = await driver.listenAddresses();
    const wanted = table.listeners.flatMap((listener) => listenAddressesOf(listener, this.deps));
    const taken = await findUnavailableAddresses(wanted, own, reserved);
    const forPods = table.listeners.flatMap((listener) =>
      podListenAddressesOf(listener, { addresses, ports, podsAddress }),
    );
    // These do not affect external clients.
    const takenFromPods = await findUnavailableAddresses(forPods, own, reserved);
    const before = new Set(this.#unavailableListeners(table, this.#taken).map(({ place }) => place));
    for (const { place, why } of this.#unavailableListeners(table, taken))
      if (!before.has(place))
        this.agent.recordEvent('Warning', 'EdgePortTaken', `The ingress proxy cannot listen on ${place}: ${why}`);
    this.#taken = taken;
    this.#ownCertificate = await ownCertificate(directory, clock.now(), makeCertificate);
    return {
      addresses,
      podsAddress,
      ports,
      taken: new Set([...taken, ...takenFromPods].map(({ place }) => place)),
      ownCertificate: this.#ownCertificate,
      user: ownUser(),
      settings: this.deps.settings,
      nameservers: getServers(),
    };
  }

  /** A load balancer address is on one node at a time, so its absence on this node is not a problem. */
  #unavailableListeners({ listeners }: RoutingTable, taken: readonly UnavailableAddress[]): UnavailableListener[] {
    return listeners.flatMap((listener) => {
      const addresses = listenAddressesOf(listener, this.deps);
      const isOnOtherNode = (reason: string) => listener.address !== undefined && reason === NO_SUCH_ADDRESS;
      const own = taken.filter(({ place, why }) => addresses.includes(place) && !isOnOtherNode(why));
      return own.map((entry) => ({ ...entry, listener: listener.id }));
    });
  }

  #state(): NodeIngressProxy | undefined {
    const webConflicts = this.#taken.filter(({ place }) => this.#isWebPort(place));
    const taken = this.#unavailableListeners(this.#table, this.#taken).filter(({ place }) => !this.#isWebPort(place));
    const isServing = this.#table.listeners.length > 0 && webConflicts.length === 0;
    if (isServing) return { addresses: this.deps.reachedAt, taken };
    const problem = this.#problem ?? webConflicts.map(({ place, why }) => `${place}: ${why}`).join('; ');
    return problem === '' ? undefined : { problem, taken };
  }

  /** Ports other than 80 and 443 belong to individual Gateways. */
  #isWebPort(address: string): boolean {
    return Object.values(PORTS).some((port) => listenAddressesOf({ port }, this.deps).includes(address));
  }

  #checkLater(): void {
    if (this.#stopped) return;
    this.#checkTimer = this.deps.clock.after(CHECK_INTERVAL_MS, () => void this.#checkNow());
  }

  /** Re-reads stale Secrets and ConfigMaps, in case a change notification was missed. */
  async #isOutdated(): Promise<boolean> {
    const now = this.deps.clock.monotonic();
    const stale = [this.#secrets, this.#caBundles].filter((watched) => watched.isStale(now));
    const changes = await Promise.all(stale.map((watched) => watched.refresh(now).catch(() => false)));
    return changes.includes(true);
  }

  async #checkNow(): Promise<void> {
    if (await this.#isOutdated()) return this.#replan();
    if (this.#ownCertificate && isRenewalDue(this.#ownCertificate, this.deps.clock.now())) return this.#wake();
    const isHealthy = this.#problem === undefined && this.#taken.length === 0;
    if (!isHealthy || (this.#table.listeners.length > 0 && !(await this.#driver?.isRunning()))) this.#wake();
    else if (!this.#round && !this.#debounceTimer) this.#checkLater();
  }
}

/** Starts this node's ingress proxy, and loads its code, only once there is something to serve. */
import type { ServedHosts } from '../../networking/proxy/served-names.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { IngressProxyStatus } from '../../networking/proxy/ingress-proxy-status.js';
import {
  toIngressProxyCondition,
  type NodeIngressProxy,
  type IngressProxyCondition,
} from '../../networking/proxy/node-condition.js';
import { toRoutesCondition } from '../../networking/proxy/failing-routes.js';
import { ingressClassFeed, ingressFeed } from '../../schemas/messages/ingress-feeds.js';
import { gatewayClassFeed } from '../../schemas/messages/gateway-feeds.js';
import { INITIAL_POSITION } from '../../schemas/messages/node-link-feeds.js';
import type { ConfigMap, Secret } from '../../schemas/meta/object.js';
import type { ReservedPorts } from '../../networking/services/reserved-ports.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import type { SharedMemory } from '../volumes/shared-memory.js';
import type { IngressProxyReconciler } from './ingress-proxy-reconciler.js';
import type { ProxySettings } from './haproxy/proxy-settings.js';
import type { LogDestination } from './requests/request-log.js';
import type { ConfigSource } from './read-config.js';
import { isWildcardHost } from '../../schemas/addresses/listen-address.js';

export interface IngressProxyDependencies {
  readonly node: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** HAProxy's directory. */
  readonly directory: string;
  /** Holds HAProxy's files if its directory is on a disk. */
  readonly sharedMemory?: SharedMemory | undefined;
  /** The default listen addresses. */
  readonly addresses: readonly string[];
  /** The addresses at which clients reach the proxy. */
  readonly reachedAt: readonly string[];
  /** Replacements for ports 80 and 443. */
  readonly ports?: Readonly<Record<number, number>> | undefined;
  readonly reserved?: ReservedPorts | undefined;
  readonly settings?: ProxySettings | undefined;
  /** Returns HAProxy's path, or why it is unavailable. May prompt on the terminal to install it. */
  readonly executable: () => Promise<{ readonly path: string } | { readonly reason: string }>;
  /** Receives the addresses and ports on which the proxy serves, whenever they may have changed. */
  readonly onListening?: (endpoints: readonly { readonly address: string; readonly port: number }[]) => void;
  /** The access log. */
  readonly requestLog: LogDestination;
  /** Creates the fallback certificate and its key, in PEM. */
  readonly makeCertificate: () => Promise<string>;
}

export type ProxyAddresses = Pick<IngressProxyDependencies, 'addresses' | 'reachedAt'>;

/** What the ingress proxy needs from the node agent. */
export interface IngressProxyAgent {
  readonly feeds: FeedSubscriptions;
  readonly ingressSecrets: ConfigSource<Secret>;
  readonly ingressCaBundles: ConfigSource<ConfigMap>;
  recordEvent(type: 'Normal' | 'Warning', reason: string, message: string): void;
  statusChanged(): void;
}

export class LazyIngressProxy {
  #follower: Promise<IngressProxyReconciler> | undefined;
  #opened: IngressProxyReconciler | undefined;
  #podsAddress: string | undefined;
  #siteAddress: string | undefined;
  #condition: IngressProxyCondition | undefined;
  #routesCondition: IngressProxyCondition | undefined;

  /** `isLeft` is true if HAProxy may still be running from an earlier start. */
  constructor(
    private deps: IngressProxyDependencies,
    private readonly isLeft: boolean,
  ) {}

  /** `isOff` disables the proxy, whatever objects exist. */
  follow(agent: IngressProxyAgent, isOff = false): void {
    const forgetSecrets = () => {
      for (const source of [agent.ingressSecrets, agent.ingressCaBundles]) source.retainOnly(new Set());
    };
    if (isOff) {
      this.deps.onListening?.([]);
      forgetSecrets();
      if (this.isLeft)
        import('./remove-ingress-proxy.js')
          .then(({ removeIngressProxy }) => removeIngressProxy(this.deps.directory))
          .catch((error: Error) =>
            this.deps.logger.warn({ error: error.message }, 'failed to stop HAProxy; it may still be serving'),
          );
      return;
    }
    const [ingresses, classes] = [agent.feeds.subscribe(ingressFeed), agent.feeds.subscribe(ingressClassFeed)];
    const gateways = agent.feeds.subscribe(gatewayClassFeed);
    const check = () => {
      const isWanted = ingresses.items.size > 0 && [...classes.items.values()].some(({ isOurs }) => isOurs);
      if (isWanted || gateways.items.size > 0 || this.isLeft) this.#follower ??= this.#open(agent);
      const isKnown = [ingresses, classes, gateways].every(({ position }) => position !== INITIAL_POSITION);
      if (!isKnown || this.#follower) return;
      forgetSecrets();
      this.deps.onListening?.([]);
    };
    ingresses.onChange(check);
    classes.onChange(check);
    gateways.onChange(check);
    check();
  }

  /** Also serves on an address that only this node's pods can reach. Idempotent. */
  openToPods(address: string): void {
    this.#podsAddress = address;
    this.#opened?.openToPods(address);
  }

  /** Also serves on the site's address, while this node holds it. Idempotent. */
  openToSite(address: string | undefined): void {
    if (address === this.#siteAddress) return;
    this.#siteAddress = address;
    this.#opened?.listenOn(this.#addresses);
  }

  /** Call when the machine's address has changed. */
  moveTo(location: ProxyAddresses): void {
    this.deps = { ...this.deps, ...location };
    this.#opened?.listenOn(this.#addresses, location.reachedAt);
  }

  /** A wildcard includes the site's address, and a proxy on loopback is not meant for the network. */
  get #addresses(): readonly string[] {
    const { addresses } = this.deps;
    const isFixed = addresses.some((one) => isWildcardHost(one) || one.startsWith('127.'));
    return this.#siteAddress === undefined || isFixed ? addresses : [...addresses, this.#siteAddress];
  }

  /** Whether the names that an earlier agent's proxy serves are still unknown. */
  get isLoading(): boolean {
    return this.isLeft && !this.#opened?.hasTable;
  }

  get servedHosts(): ServedHosts | undefined {
    return this.#opened?.servedHosts;
  }

  /** The address at which pods reach a hostname that is served here; undefined for other names. */
  readonly addressFor = (name: string): string | undefined => this.#opened?.addressFor(name);

  /** Whether the proxy may still send new clients to this address as a regular endpoint. */
  readonly isRoutingTo = (address: string): boolean =>
    this.#opened?.isRoutingTo(address) ?? this.#follower !== undefined;

  /** The Node condition; undefined while there is nothing to serve. */
  get condition(): IngressProxyCondition | undefined {
    return this.#condition;
  }

  /** The Node condition about failing requests; undefined until the proxy has started. */
  get routesCondition(): IngressProxyCondition | undefined {
    return this.#routesCondition;
  }

  /** Undefined until the proxy has started. It connects to the endpoints of `probedPools`. */
  readonly status = async (probedPools: readonly string[] = []): Promise<IngressProxyStatus | undefined> => {
    const follower = await this.#follower;
    if (!follower || probedPools.length === 0) return follower?.getStatus();
    return { ...follower.getStatus(), tried: await follower.probePools(probedPools) };
  };

  /** Prometheus metrics; empty until the proxy has started. */
  readonly metrics = (): string => this.#opened?.metrics() ?? '';

  /** Request counts by rule; undefined if the proxy has no rule of the source. */
  readonly countRequests = (source: string): ReadonlyMap<string, number> | undefined =>
    this.#opened?.countRequests(source);

  /** The last lines of the access log; undefined until the proxy has started. */
  readonly lastRequests = async (lines: number): Promise<string | undefined> =>
    (await this.#follower)?.requests.tail(lines);

  /** Stops reconciling. HAProxy keeps running. */
  async stop(): Promise<void> {
    await (await this.#follower)?.stop();
  }

  async #open(agent: IngressProxyAgent): Promise<IngressProxyReconciler> {
    const { IngressProxyReconciler: Follower } = await import('./ingress-proxy-reconciler.js');
    const follower = new Follower({ ...this.deps, addresses: this.#addresses }, agent, (ingressProxy) =>
      this.#setCondition(ingressProxy, agent),
    );
    if (this.#podsAddress) follower.openToPods(this.#podsAddress);
    this.#opened = follower;
    agent.statusChanged(); // The heartbeat's response delivers the newly subscribed feeds.
    return follower;
  }

  #setCondition(ingressProxy: NodeIngressProxy | undefined, agent: IngressProxyAgent): void {
    const condition = ingressProxy && toIngressProxyCondition(ingressProxy);
    const routesCondition = toRoutesCondition([...(this.#opened?.failingRoutes.values() ?? [])]);
    if (condition?.message === this.#condition?.message && routesCondition.message === this.#routesCondition?.message)
      return;
    this.#condition = condition;
    this.#routesCondition = routesCondition;
    agent.statusChanged();
  }
}

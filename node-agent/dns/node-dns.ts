/**
 * The cluster DNS on one node. It listens on a local address, so pods query it without NAT rules, extra hops or the
 * control plane. It starts before the agent, which passes the address to pods, and begins answering once it has the
 * agent's feeds. While there is no agent, a standby server answers on the same sockets.
 */
import type { ServedHosts } from '../../networking/proxy/served-names.js';
import { type Clock, sleep, type Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import { aliasFeed, sharedNetworkFeed } from '../../schemas/messages/alias-feeds.js';
import { namespaceFeed } from '../../schemas/messages/namespace-feed.js';
import { INITIAL_POSITION } from '../../schemas/messages/node-link-feeds.js';
import { endpointSliceFeed, serviceFeed } from '../../schemas/messages/service-feeds.js';
import { parseIpRange } from '../../schemas/go/ip-address.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import { machineRoutes, findOverlappingNetwork } from '../network/machine-routes.js';
import { clientsOf, type LocalPod, mayTakeOver, podAt } from './local-pods.js';
import { createResolver } from './node-resolver.js';
import { loadDnsAddress, saveDnsAddress } from './saved-address.js';
import { OwnServer } from './own-server.js';
import type { Resolver } from './resolver.js';
import { DnsStandby, type StandbyDependencies } from './standby/dns-standby.js';
import { callHolderIfAny } from './standby/earlier-holder.js';
import type { UpstreamChoice } from './upstream-servers.js';

export interface NodeDnsDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly dataDirectory: string;
  readonly domain: string;
  /** The cluster IP of the Service kube-system/kube-dns. */
  readonly address: string;
  readonly upstream?: UpstreamChoice;
}

/**
 * Link-local fallback addresses, for additional clusters on one machine or if a host network contains the Service's
 * address.
 */
const FALLBACK_ADDRESSES = Array.from({ length: 16 }, (_, i) => `169.254.20.${i + 11}`);

/** How long the address can stay missing after a network manager has removed it. */
const RESTORE_MS = 30_000;
const TAKEOVER_POLL_MS = 50;
const TAKEOVER_RETRY_MS = 5_000;

/** The host names that this node's ingress proxy serves, and the address at which pods reach them. */
interface IngressNames {
  readonly addressFor: (name: string) => string | undefined;
  readonly isLoading: boolean;
  readonly servedHosts: ServedHosts | undefined;
}

export class NodeDns {
  #resolver: Resolver | undefined;
  #server: OwnServer | undefined;
  #restoreTimer: Timer | undefined;
  #standby: DnsStandby | undefined;
  #started: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;
  readonly #stopping = new AbortController();

  private constructor(
    private readonly deps: NodeDnsDependencies,
    /** The nameserver address that pods get. */
    readonly address: string,
  ) {}

  /** Rejects with advice for the user if no address can be bound. */
  static async open(deps: NodeDnsDependencies): Promise<NodeDns> {
    const { dataDirectory, address } = deps;
    const held = await callHolderIfAny(dataDirectory, 'address');
    if (held !== undefined) return new NodeDns(deps, held);
    const before = await loadDnsAddress(dataDirectory); // Running pods have it in their resolv.conf.
    const routes = await machineRoutes();
    // Using an address from a host network would make its real owner unreachable from this machine.
    const isFree = (candidate: string) =>
      candidate !== address || !findOverlappingNetwork(parseIpRange(`${candidate}/32`)!, routes);
    let failure: unknown;
    for (const candidate of new Set([...(before ? [before] : []), address, ...FALLBACK_ADDRESSES].filter(isFree))) {
      const dns = new NodeDns(deps, candidate);
      try {
        dns.#server = await OwnServer.start(candidate, (...query) => dns.#reply(...query));
        await saveDnsAddress(dataDirectory, candidate);
        return dns;
      } catch (error) {
        failure = error;
        if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') break;
      }
    }
    throw new Error(explainError(failure as NodeJS.ErrnoException));
  }

  serveFrom(
    subscriptions: FeedSubscriptions,
    ingress: IngressNames,
    pods: () => Iterable<LocalPod>,
    routesServices: () => boolean,
  ): void {
    const { domain, upstream, address: serviceAddress } = this.deps;
    const feeds = {
      services: subscriptions.subscribe(serviceFeed),
      ends: subscriptions.subscribe(endpointSliceFeed),
      namespaces: subscriptions.subscribe(namespaceFeed),
      aliases: subscriptions.subscribe(aliasFeed),
      networks: subscriptions.subscribe(sharedNetworkFeed),
    };
    const zone = { domain, addresses: [this.address] };
    const areRecordsMissing = () => [feeds.services, feeds.ends, feeds.namespaces].some(({ isDamaged }) => isDamaged);
    const areCurrent = () =>
      !ingress.isLoading && Object.values(feeds).every(({ position }) => position !== INITIAL_POSITION);
    this.#resolver = createResolver(this.deps, {
      zone,
      serviceAddress,
      upstream,
      feeds,
      podAt: (address) => podAt(pods(), address)?.pod.metadata,
      areRecordsMissing,
      routesServices,
      ingressAddressOf: ingress.addressFor,
    });
    this.#started = this.#start((waitedMs) => mayTakeOver([...pods()], areCurrent(), waitedMs), {
      feeds,
      hasPods: () => [...pods()].length > 0,
      settings: () => ({
        zone,
        serviceAddress,
        servers: upstream?.servers ?? [],
        stubs: [...(upstream?.stubs ?? [])],
        clients: clientsOf([...pods()]),
        ingress: ingress.servedHosts,
        areRecordsMissing: areRecordsMissing(),
        routesServices: routesServices(),
      }),
    });
  }

  /** Leaves new queries to the standby server, if the node has pods. Call it while the agent still knows them. */
  async handOver(): Promise<void> {
    if (this.#stopping.signal.aborted) return;
    this.#stopping.abort();
    await this.#started;
    this.#restoreTimer?.cancel();
    this.#stopped = (await this.#standby?.handOver()) ? this.#server?.server.drain() : this.#server?.stop();
  }

  async stop(): Promise<void> {
    await this.handOver();
    await this.#stopped;
  }

  /** An earlier agent's standby server is retired last, so this agent may die at any step. Never rejects. */
  async #start(
    isReady: (waitedMs: number) => boolean,
    state: Pick<StandbyDependencies, 'feeds' | 'hasPods' | 'settings'>,
  ): Promise<void> {
    const isSuccessor = !this.#server;
    if (isSuccessor) await this.#takeOver(isReady);
    if (!this.#server) return;
    this.#restoreLater();
    const { descriptors } = this.#server.server;
    this.#standby = new DnsStandby({ ...this.deps, ...state, address: this.address, ownsAddress: true, descriptors });
    await this.#standby.start();
    if (isSuccessor) await callHolderIfAny(this.deps.dataDirectory, 'retire');
  }

  async #takeOver(isReady: (waitedMs: number) => boolean): Promise<void> {
    const [{ clock, logger, dataDirectory }, { signal }] = [this.deps, this.#stopping];
    const pause = (ms: number) => sleep(clock, ms, signal).catch(() => {});
    const startMs = clock.monotonic();
    while (!signal.aborted && !isReady(clock.monotonic() - startMs)) await pause(TAKEOVER_POLL_MS);
    while (!signal.aborted && !this.#server) {
      try {
        this.#server = await OwnServer.takeOver(dataDirectory, this.address, (...query) => this.#reply(...query));
        await this.#server.restoreAddress();
        await saveDnsAddress(dataDirectory, this.address);
      } catch (error) {
        logger.error({ error: (error as Error).message }, 'failed to take over DNS from the standby server');
        await pause(TAKEOVER_RETRY_MS);
      }
    }
  }

  #restoreLater(): void {
    const { clock, logger } = this.deps;
    this.#restoreTimer = clock.after(RESTORE_MS, () => {
      this.#restoreLater();
      this.#server
        ?.restoreAddress()
        .catch(({ message }: Error) => logger.warn({ error: message }, 'failed to restore the address of DNS'));
    });
  }

  /**
   * Queries that arrive before the records are dropped, and clients retry within seconds. A bug here must not crash the
   * agent.
   */
  async #reply(message: Buffer, overTcp: boolean, client: string): Promise<Buffer | undefined> {
    try {
      return await this.#resolver?.reply(message, overTcp, client);
    } catch (error) {
      this.deps.logger.error({ error: (error as Error).stack }, 'failed to answer DNS query');
      return undefined;
    }
  }
}

function explainError({ code, message }: NodeJS.ErrnoException): string {
  if (code === 'EADDRINUSE')
    return 'another DNS server listens on port 53 of all addresses; configure it to bind only its own addresses (dnsmasq: bind-dynamic)';
  if (code === 'ENOENT') return 'the ip command is not installed (Debian: apt-get install iproute2)';
  if (/not permitted|denied/i.test(message))
    return 'the node agent is not permitted to add an IP address to this machine; run it as root';
  return message.trim().split('\n').at(-1)!.replace(/\.$/, '');
}

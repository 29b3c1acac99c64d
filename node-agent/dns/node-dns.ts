/**
 * The cluster DNS on one node. It listens on a local address, so pods query it without NAT rules, extra hops or the
 * control plane. It starts before the agent, which passes the address to pods, and begins answering once it has the
 * agent's feeds.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import { aliasFeed, sharedNetworkFeed } from '../../schemas/messages/alias-feeds.js';
import { namespaceFeed } from '../../schemas/messages/namespace-feed.js';
import { endpointSliceFeed, serviceFeed } from '../../schemas/messages/service-feeds.js';
import { parseIpRange } from '../../schemas/go/ip-address.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import { machineRoutes, findOverlappingNetwork } from '../network/machine-routes.js';
import type { PodWorker } from '../pod/pod-worker.js';
import { AliasAnswerer } from './alias-answerer.js';
import { FeedRecords } from './feed-records.js';
import { Forwarder } from './forwarder.js';
import { loadDnsAddress, saveDnsAddress } from './saved-address.js';
import { OwnServer } from './own-server.js';
import { Resolver } from './resolver.js';
import { exchange } from './socket-exchange.js';
import { ChosenServers, type UpstreamChoice } from './upstream-servers.js';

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

type LocalPod = Pick<PodWorker, 'pod' | 'sandbox' | 'stopped'>;

export class NodeDns {
  #resolver: Resolver | undefined;
  #server: OwnServer | undefined;
  #restoreTimer: Timer | undefined;

  private constructor(
    private readonly deps: NodeDnsDependencies,
    /** The nameserver address that pods get. */
    readonly address: string,
  ) {}

  /** Rejects with advice for the user if no address can be bound. */
  static async open(deps: NodeDnsDependencies): Promise<NodeDns> {
    const { dataDirectory, address } = deps;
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
        dns.#restoreLater();
        return dns;
      } catch (error) {
        failure = error;
        if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') break;
      }
    }
    throw new Error(explainError(failure as NodeJS.ErrnoException));
  }

  /** `ingressAddressOf` returns the address at which pods reach a host name that this node's ingress proxy serves. */
  serveFrom(
    subscriptions: FeedSubscriptions,
    ingressAddressOf?: (name: string) => string | undefined,
    pods: () => Iterable<LocalPod> = () => [],
    routesServices?: () => boolean,
  ): void {
    const { clock, domain, upstream } = this.deps;
    const feeds = {
      services: subscriptions.subscribe(serviceFeed),
      ends: subscriptions.subscribe(endpointSliceFeed),
      namespaces: subscriptions.subscribe(namespaceFeed),
    };
    const [zone, records] = [
      { domain, addresses: [this.address] },
      new FeedRecords(feeds, () => clock.now(), routesServices),
    ];
    this.#resolver = new Resolver({
      zone,
      records,
      aliases: new AliasAnswerer({
        clock,
        zone,
        records,
        aliases: subscriptions.subscribe(aliasFeed),
        networks: subscriptions.subscribe(sharedNetworkFeed),
        podAt: (address) => podAt(pods(), address)?.pod.metadata,
      }),
      areRecordsMissing: () => Object.values(feeds).some(({ isDamaged }) => isDamaged),
      ingressAddressOf,
      forwarder: new Forwarder({
        ...this.deps,
        exchange,
        servers: new ChosenServers(clock, [this.deps.address, this.address], upstream),
      }),
    });
  }

  async stop(): Promise<void> {
    this.#restoreTimer?.cancel();
    await this.#server?.stop();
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

/** Host-network pods share their address, and that of a stopped sandbox may have been given to another pod. */
function podAt(pods: Iterable<LocalPod>, address: string): LocalPod | undefined {
  for (const one of pods)
    if (one.sandbox?.running && one.sandbox.ips.includes(address) && !one.stopped && !one.pod.spec.hostNetwork)
      return one;
  return undefined;
}

function explainError({ code, message }: NodeJS.ErrnoException): string {
  if (code === 'EADDRINUSE')
    return 'another DNS server listens on port 53 of all addresses; configure it to bind only its own addresses (dnsmasq: bind-dynamic)';
  if (code === 'ENOENT') return 'the ip command is not installed (Debian: apt-get install iproute2)';
  if (/not permitted|denied/i.test(message))
    return 'the node agent is not permitted to add an IP address to this machine; run it as root';
  return message.trim().split('\n').at(-1)!.replace(/\.$/, '');
}

/**
 * The cluster's DNS on one node: it listens on an address of the machine itself, so pods ask it without a rule, a hop or a control plane. It is opened before the agent,
 * which tells pods the address, and answers once it is given the agent's feeds.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import { namespaceFeed } from '../../schemas/messages/namespace-feed.js';
import { endsFeed, serviceFeed } from '../../schemas/messages/service-feeds.js';
import { parseIpRange } from '../../schemas/meta/ip-address.js';
import type { HeardFeeds } from '../feeds/heard-feeds.js';
import { machineRoutes, networkInTheWay } from '../network/machine-routes.js';
import { recordsFile } from './dns-files.js';
import { FeedRecords } from './feed-records.js';
import { Forwarder } from './forwarder.js';
import { KeptFeeds } from './kept-feeds.js';
import { keptPlace, keepPlace } from './kept-place.js';
import { OpenFirewall } from './open-firewall.js';
import { OwnServer } from './own-server.js';
import { Resolver } from './resolver.js';
import { exchange } from './socket-exchange.js';
import { ChosenServers, type UpstreamChoice } from './upstream-servers.js';

export interface NodeDnsParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly dataFolder: string;
  readonly domain: string;
  /** That of the Service kube-system/kube-dns. */
  readonly address: string;
  readonly upstream?: UpstreamChoice;
}

/** For further clusters of one machine, and where a network has the Service's: addresses that no network leads to. */
const OTHERS = Array.from({ length: 16 }, (_, i) => `169.254.20.${i + 11}`);

export class NodeDns {
  #resolver: Resolver | undefined;
  #kept: KeptFeeds | undefined;
  #server: OwnServer | undefined;
  readonly #firewall: OpenFirewall;

  private constructor(
    private readonly parts: NodeDnsParts,
    /** What pods are told. */
    readonly address: string,
  ) {
    this.#firewall = new OpenFirewall(address, parts.clock, parts.logger);
  }

  /** Rejects with what somebody can do about it, where no address can be had. */
  static async open(parts: NodeDnsParts): Promise<NodeDns> {
    const { dataFolder, address } = parts;
    const before = await keptPlace(dataFolder); // Pods that run have it in their settings.
    const routes = await machineRoutes();
    // The machine would no longer reach whoever has the address in that network.
    const isFree = (one: string) => one !== address || !networkInTheWay(parseIpRange(`${one}/32`)!, routes);
    let failure: unknown;
    for (const candidate of new Set([...(before ? [before] : []), address, ...OTHERS].filter(isFree))) {
      const dns = new NodeDns(parts, candidate);
      try {
        dns.#server = await OwnServer.start(candidate, (message, overTcp) => dns.#reply(message, overTcp));
        await dns.#firewall.start();
        await keepPlace(dataFolder, candidate);
        return dns;
      } catch (error) {
        failure = error;
        if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') break;
      }
    }
    throw new Error(whyOf(failure as NodeJS.ErrnoException));
  }

  /** `edgeAt`: where pods find a host that this machine serves. */
  async answerFrom(heard: HeardFeeds, edgeAt?: (name: string) => string | undefined): Promise<void> {
    const { clock, dataFolder, domain, upstream } = this.parts;
    const feeds = {
      services: heard.hear(serviceFeed),
      ends: heard.hear(endsFeed),
      namespaces: heard.hear(namespaceFeed),
    };
    this.#kept = await KeptFeeds.open(feeds, { ...this.parts, file: recordsFile(dataFolder) });
    this.#resolver = new Resolver({
      zone: { domain, addresses: [this.address] },
      records: new FeedRecords(this.#kept.feeds, () => clock.now()),
      edgeAt,
      forwarder: new Forwarder({
        ...this.parts,
        exchange,
        servers: new ChosenServers(clock, [this.parts.address, this.address], upstream),
      }),
    });
  }

  async stop(): Promise<void> {
    await this.#firewall.stop();
    await this.#server?.stop();
    await this.#kept?.stop();
  }

  /** What comes before the records is dropped: clients ask again after seconds. A fault of ours must not end the agent. */
  async #reply(message: Buffer, overTcp: boolean): Promise<Buffer | undefined> {
    try {
      return await this.#resolver?.reply(message, overTcp);
    } catch (error) {
      this.parts.logger.error({ error: (error as Error).stack }, 'a DNS query could not be answered');
      return undefined;
    }
  }
}

function whyOf({ code, message }: NodeJS.ErrnoException): string {
  if (code === 'EADDRINUSE')
    return 'another DNS server listens on port 53 of all addresses; have it listen on its own only (dnsmasq: bind-dynamic)';
  if (code === 'ENOENT') return 'the command ip is missing (Debian: apt-get install iproute2)';
  if (/not permitted|denied/i.test(message)) return 'the agent may not add an address to this machine; run it as root';
  return message.trim().split('\n').at(-1)!.replace(/\.$/, '');
}

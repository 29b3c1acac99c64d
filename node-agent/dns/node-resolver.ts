/** Assembles a node's resolver. The agent and the standby server both use it, so they give the same answers. */
import { AliasAnswerer, type AliasDependencies } from './alias-answerer.js';
import { FeedRecords, type RecordFeeds } from './feed-records.js';
import { Forwarder, type ForwarderDependencies } from './forwarder.js';
import { Resolver, type ResolverDependencies } from './resolver.js';
import { isSelfCheck } from './self-check.js';
import { exchange } from './socket-exchange.js';
import { ChosenServers, type UpstreamChoice } from './upstream-servers.js';

export type DnsFeeds = RecordFeeds & Pick<AliasDependencies, 'aliases' | 'networks'>;

export interface ResolverSources extends Pick<ResolverDependencies, 'zone' | 'areRecordsMissing'> {
  readonly ingressAddressOf: (name: string) => string | undefined;
  /** The cluster IP of the Service kube-system/kube-dns. */
  readonly serviceAddress: string;
  readonly upstream: UpstreamChoice | undefined;
  readonly routesServices: () => boolean;
  readonly feeds: DnsFeeds;
  readonly podAt: AliasDependencies['podAt'];
}

export function createResolver(
  { clock, random, logger }: Pick<ForwarderDependencies, 'clock' | 'random' | 'logger'>,
  {
    zone,
    serviceAddress,
    upstream,
    feeds,
    podAt,
    routesServices,
    areRecordsMissing,
    ingressAddressOf,
  }: ResolverSources,
): Resolver {
  const records = new FeedRecords(feeds, () => clock.now(), routesServices);
  const servers = new ChosenServers(clock, [serviceAddress, ...zone.addresses], upstream);
  return new Resolver({
    zone,
    records,
    aliases: new AliasAnswerer({ ...feeds, clock, zone, records, podAt }),
    areRecordsMissing,
    namespaceOf: (client) => podAt(client)?.namespace,
    ingressAddressOf(name, client) {
      const address = ingressAddressOf(name);
      return address !== undefined && isSelfCheck(name, podAt(client)) ? undefined : address;
    },
    forwarder: new Forwarder({ clock, random, logger, exchange, servers }),
  });
}

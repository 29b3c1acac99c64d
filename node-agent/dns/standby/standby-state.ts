/** What the standby server knows: the state of the agent when it exited. Pure. */
import { matchHosts, type ServedHosts } from '../../../networking/proxy/served-names.js';
import type { ObjectMeta } from '../../../schemas/meta/object.js';
import type { Zone } from '../answerer.js';
import type { FeedItems } from '../feed-records.js';
import type { ResolverSources } from '../node-resolver.js';
import type { UpstreamServer } from '../upstream-servers.js';

export interface StandbySettings {
  readonly zone: Zone;
  readonly serviceAddress: string;
  readonly servers: readonly UpstreamServer[];
  readonly stubs: readonly (readonly [domain: string, servers: readonly UpstreamServer[]])[];
  /** The node's pods, by address. */
  readonly clients: Readonly<Record<string, Pick<ObjectMeta, 'namespace' | 'labels'>>>;
  readonly ingress: ServedHosts | undefined;
  readonly areRecordsMissing: boolean;
  readonly routesServices: boolean;
}

/** Parses the lines that the agent has sent to its holder. */
export function parseStandbyState(text: string): ResolverSources {
  const entries = text.split('\n').map((line) => line.split('\t') as [key: string, json: string]);
  const feed = <Item>(name: string): FeedItems<Item> => ({
    items: new Map(
      entries
        .filter(([key]) => key.startsWith(`${name} `))
        .map(([key, json]) => [key.slice(name.length + 1), JSON.parse(json) as Item]),
    ),
    onChange: () => () => {},
  });
  const settings = JSON.parse(entries.find(([key]) => key === 'settings')![1]) as StandbySettings;
  const { zone, serviceAddress, servers, stubs, clients, ingress, areRecordsMissing } = settings;
  const isServed = matchHosts(ingress?.hosts ?? []);
  return {
    zone,
    serviceAddress,
    upstream: { servers, stubs: new Map(stubs) },
    feeds: {
      services: feed('services'),
      ends: feed('ends'),
      namespaces: feed('namespaces'),
      aliases: feed('aliases'),
      networks: feed('networks'),
    },
    // No pod is adopted later, so the query of an unknown client need not wait.
    podAt: (address) => clients[address] ?? {},
    areRecordsMissing: () => areRecordsMissing,
    routesServices: () => settings.routesServices,
    ingressAddressOf: (name) => (isServed(name) ? ingress?.address : undefined),
  };
}

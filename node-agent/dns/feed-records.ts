/**
 * Provides the cluster's DNS records from the feeds of Services and endpoints. Nothing is copied; each answer is
 * assembled on demand.
 */
import { derivedNameOf } from '../../schemas/multicluster/multicluster-service.js';
import type { EndpointSliceItem, ServiceItem } from '../../schemas/messages/service-feeds.js';
import { SlicesByService } from '../../networking/services/slices-by-service.js';
import type { ClusterRecords, NamedEndpoint, NamedPort, NamedService } from './cluster-records.js';

/** The current items of one type, by key. */
export interface FeedItems<Item> {
  readonly items: ReadonlyMap<string, Item>;
  /** Calls `listener` with the keys of items that may have changed or been deleted. */
  onChange(listener: (keys: readonly string[]) => void): () => void;
}

export interface RecordFeeds {
  readonly services: FeedItems<ServiceItem>;
  readonly ends: FeedItems<EndpointSliceItem>;
  readonly namespaces: FeedItems<true>;
}

export class FeedRecords implements ClusterRecords {
  readonly #slicesOf: SlicesByService;
  #serial: number;
  /** The keys of the Services that were derived for imports. */
  readonly #derived = new Set<string>();

  constructor(
    private readonly feeds: RecordFeeds,
    private readonly now: () => number,
    /** Whether this node forwards the stable addresses of stacks' services. */
    private readonly routesServices: () => boolean = () => false,
  ) {
    this.#serial = this.#seconds();
    this.#slicesOf = new SlicesByService(() => feeds.ends.items);
    this.#follow([...feeds.ends.items.keys()]);
    feeds.ends.onChange((keys) => this.#follow(keys));
    this.#followServices(feeds.services.items.keys());
    feeds.services.onChange((keys) => this.#followServices(keys));
  }

  get serial(): number {
    return this.#serial;
  }

  service(namespace: string, name: string): NamedService | undefined {
    const key = `${namespace}/${name}`;
    const item = this.feeds.services.items.get(key);
    const named = item && this.#named(key, item);
    const { stackNames } = item ?? {};
    if (!named || !stackNames) return named;
    const stable = this.feeds.services.items.get(`${namespace}/${stackNames.addressService ?? ''}`);
    // As in Docker, a service without containers has no address.
    const isStable = stable?.allPorts && named.endpoints.length > 0 && this.routesServices();
    return { ...named, stackNames, ...(isStable && { addresses: stable.clusterIPs }) };
  }

  /**
   * The records of `clusterset.local`. Undefined without imports, because the zone may then belong to another
   * implementation's DNS server.
   */
  get clusterSet(): ClusterRecords | undefined {
    if (this.#derived.size === 0) return undefined;
    return {
      service: (namespace, name) => this.#imported(namespace, name),
      hasNamespace: (name) => this.hasNamespace(name),
      withAddress: () => [],
      serial: this.#serial,
    };
  }

  /** The feed of namespaces may arrive after that of Services. Until then, a namespace exists if it has Services. */
  hasNamespace(name: string): boolean {
    const { namespaces, services } = this.feeds;
    if (namespaces.items.size > 0) return namespaces.items.has(name);
    return [...services.items.keys()].some((key) => key.startsWith(`${name}/`));
  }

  /** A linear scan, which takes a millisecond for 10,000 Services. An index would cost memory for a rare query. */
  withAddress(address: string): readonly NamedService[] {
    const { services, ends } = this.feeds;
    const keys = new Set<string>();
    for (const [key, { clusterIPs }] of services.items) if (clusterIPs.includes(address)) keys.add(key);
    for (const slice of ends.items.values())
      if (slice.ends.some(({ addresses }) => addresses.includes(address))) keys.add(slice.service);
    return [...keys].flatMap((key) => {
      const item = services.items.get(key);
      // A pod's reverse name must stay that of its own Service.
      return item && !(item.imports && item.clusterIPs.length === 0) ? [this.#named(key, item)] : [];
    });
  }

  #named(key: string, { clusterIPs, ports, externalName }: ServiceItem): NamedService {
    const [namespace = '', name = ''] = key.split('/');
    return {
      namespace,
      name,
      addresses: clusterIPs,
      ports,
      externalName: externalName?.toLowerCase().replace(/\.$/, ''),
      endpoints: this.#slicesOf.of(key).flatMap((slice) => endpointsOf(slice)),
    };
  }

  #imported(namespace: string, name: string): NamedService | undefined {
    const key = `${namespace}/${derivedNameOf(name)}`;
    const item = this.feeds.services.items.get(key);
    if (item?.imports !== name) return undefined;
    const slices = item.clusterIPs.length > 0 ? [] : this.#slicesOf.of(key);
    const endpoints = slices.flatMap((slice) => endpointsOf(slice, slice.cluster));
    return { namespace, name, addresses: item.clusterIPs, ports: item.ports, endpoints };
  }

  #followServices(keys: Iterable<string>): void {
    for (const key of keys) {
      if (this.feeds.services.items.get(key)?.imports) this.#derived.add(key);
      else this.#derived.delete(key);
    }
    this.#changed();
  }

  #follow(keys: readonly string[]): void {
    for (const key of keys) this.#slicesOf.update(key);
    this.#changed();
  }

  #changed(): void {
    this.#serial = Math.max(this.#serial, this.#seconds());
  }

  #seconds(): number {
    return Math.floor(this.now() / 1_000);
  }
}

function endpointsOf({ ports, ends }: EndpointSliceItem, cluster?: string): readonly NamedEndpoint[] {
  const numbered = ports.flatMap(({ name, protocol, port }): NamedPort[] => (port ? [{ name, protocol, port }] : []));
  return ends
    .filter(({ ready }) => ready)
    .flatMap(({ addresses, hostname }) =>
      addresses.map((address) => ({ address, hostname, ports: numbered, ...(cluster && { cluster }) })),
    );
}

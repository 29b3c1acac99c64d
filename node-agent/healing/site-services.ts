/** Serves node ports and LoadBalancer Services at the site's address too, and at the node's own while it reconnects. */
import type { ServiceItem } from '../../schemas/messages/service-feeds.js';
import type { SubscribedFeed } from '../feeds/subscribed-feed.js';

const identityOf = ({ type, clusterIPs, ports }: ServiceItem): string => JSON.stringify([type, clusterIPs, ports]);

export class SiteServices {
  #ip: string | undefined;
  /**
   * The Services that have had the nodes' addresses. The control plane withdraws those while a site is silent, and a
   * node that reconnects sees that before it is ready again.
   */
  #balanced: Set<string>;
  /** For the same reason, the node addresses of each Service when this node went offline. Undefined while it is online. */
  #kept: ReadonlyMap<string, readonly string[] | undefined> | undefined;

  constructor(
    private readonly services: () => SubscribedFeed<ServiceItem>,
    balanced: readonly string[],
  ) {
    this.#balanced = new Set(balanced);
  }

  get balanced(): readonly string[] {
    return [...this.#balanced];
  }

  serveAt(ip: string | undefined): void {
    if (ip !== this.#ip) {
      this.#ip = ip;
      this.#apply();
    }
    if (ip === undefined || this.#balanced.size <= this.services().items.size) return;
    const current = Array.from(this.services().items.values(), identityOf);
    this.#balanced = new Set(current.filter((identity) => this.#balanced.has(identity)));
  }

  /** Call with true while the node is offline, and until the control plane has caught up with its return. */
  keepNodeAddresses(isKept: boolean): void {
    if (isKept === (this.#kept !== undefined)) return;
    const items = this.services().received.values();
    this.#kept = isKept ? new Map(Array.from(items, (item) => [identityOf(item), item.nodeIPs])) : undefined;
    this.#apply();
  }

  #apply(): void {
    const isNeeded = this.#ip !== undefined || this.#kept !== undefined;
    this.services().adjust(isNeeded ? (item) => this.#withSiteAddress(this.#withKeptAddresses(item)) : undefined);
  }

  #withKeptAddresses(item: ServiceItem): ServiceItem {
    const { nodeIPs = [] } = item;
    const withdrawn = this.#kept?.get(identityOf(item))?.filter((address) => !nodeIPs.includes(address)) ?? [];
    return withdrawn.length === 0 ? item : { ...item, nodeIPs: [...nodeIPs, ...withdrawn] };
  }

  #withSiteAddress(item: ServiceItem): ServiceItem {
    const ip = this.#ip;
    if (ip === undefined || (item.type !== 'NodePort' && item.type !== 'LoadBalancer')) return item;
    if (item.nodeIPs) this.#balanced.add(identityOf(item));
    return { ...item, site: { ip, isBalanced: this.#balanced.has(identityOf(item)) } };
  }
}

/** Serves node ports and LoadBalancer Services at the site's address too. */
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
    if (ip !== this.#ip) this.services().adjust(ip === undefined ? undefined : (item) => this.#adjust(item, ip));
    this.#ip = ip;
    if (ip === undefined || this.#balanced.size <= this.services().items.size) return;
    const current = Array.from(this.services().items.values(), identityOf);
    this.#balanced = new Set(current.filter((identity) => this.#balanced.has(identity)));
  }

  #adjust(item: ServiceItem, ip: string): ServiceItem {
    if (item.type !== 'NodePort' && item.type !== 'LoadBalancer') return item;
    if (item.nodeIPs) this.#balanced.add(identityOf(item));
    return { ...item, site: { ip, isBalanced: this.#balanced.has(identityOf(item)) } };
  }
}

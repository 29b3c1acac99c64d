/** Finds the ports at which the gateway of multi-cluster Services listens on this node. It checks its clients itself. */
import { INITIAL_POSITION } from '../../../schemas/messages/node-link-feeds.js';
import { endpointSliceFeed, type EndpointSliceItem } from '../../../schemas/messages/service-feeds.js';
import { GATEWAY_KEY, gatewayPorts } from '../../../schemas/multicluster/multicluster-service.js';
import type { FeedSubscriptions } from '../../feeds/feed-subscriptions.js';
import type { SubscribedFeed } from '../../feeds/subscribed-feed.js';
import type { NodeFirewall } from './node-firewall.js';
import type { ExposedFrontend } from './node-rules.js';

function listenersOf(slice: EndpointSliceItem | undefined, own: readonly string[]): ExposedFrontend[] {
  if (!slice || (slice.cluster === undefined && slice.service !== GATEWAY_KEY)) return [];
  // The pod of an exported Service may be on the host's network. Only the gateway's endpoint names no node.
  const address = slice.ends.find(({ addresses, node }) => !node && own.includes(addresses[0]!))?.addresses[0];
  const isInRange = (port: number) => port >= gatewayPorts.first && port < gatewayPorts.first + gatewayPorts.count;
  return slice.ports.flatMap(({ protocol, port = 0 }) =>
    address && isInRange(port) ? [{ address, protocol, port }] : [],
  );
}

/** Calls `onChange` once the feed has arrived, and whenever the ports may have changed. */
export function followGatewayPorts(
  slices: Pick<SubscribedFeed<EndpointSliceItem>, 'items' | 'position' | 'onChange'>,
  addresses: readonly string[],
  onChange: (ports: readonly ExposedFrontend[] | undefined) => void,
): void {
  const bySlice = new Map<string, ExposedFrontend[]>();
  let isReported = false;
  const update = (keys: Iterable<string>) => {
    for (const key of keys) {
      const listeners = listenersOf(slices.items.get(key), addresses);
      if (bySlice.delete(key) || listeners.length > 0) isReported = false;
      if (listeners.length > 0) bySlice.set(key, listeners);
    }
    if (isReported || slices.position === INITIAL_POSITION) return;
    isReported = true;
    const distinct = new Map([...bySlice.values()].flat().map((one) => [JSON.stringify(one), one]));
    onChange(distinct.size > 0 ? [...distinct.keys()].sort().map((id) => distinct.get(id)!) : undefined);
  };
  slices.onChange(update);
  update(slices.items.keys());
}

/** Keeps those ports open in the machine's firewall. */
export const openGatewayPorts = (
  feeds: Pick<FeedSubscriptions, 'subscribe'>,
  addresses: readonly string[],
  firewall: Pick<NodeFirewall, 'update'>,
): void =>
  followGatewayPorts(feeds.subscribe(endpointSliceFeed), addresses, (gateway) => void firewall.update({ gateway }));

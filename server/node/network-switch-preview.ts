/**
 * Previews what `--network on` would change in a cluster created by an older version, so that the administrator can
 * review it before ports open or traffic is blocked.
 */
import type { FeedSubscriptions } from '../../node-agent/feeds/feed-subscriptions.js';
import { waitForFeed } from '../../node-agent/feeds/wait-for-feed.js';
import { policyFeed, readPolicies } from '../../networking/policies/policy-feed.js';
import { type ServiceItem, serviceFeed } from '../../schemas/messages/service-feeds.js';
import { portText } from '../../networking/services/frontends.js';
import type { MachineDependencies } from './machine.js';
import { formatNames } from '../control-plane/policy-switch.js';

/**
 * Call this before the agent starts, and call the returned function once it has registered. An embedded cluster lists
 * its policies elsewhere; a node of a multi-node cluster knows only those of its own pods.
 */
export function previewNetworkSwitch(
  feeds: Pick<FeedSubscriptions, 'subscribe'>,
  { clock, progress, isMultiNode }: Pick<MachineDependencies, 'clock' | 'progress' | 'isMultiNode'>,
): () => Promise<void> {
  const [services, policies] = [feeds.subscribe(serviceFeed), isMultiNode ? feeds.subscribe(policyFeed) : undefined];
  return async () => {
    await Promise.all([waitForFeed(services, clock), policies && waitForFeed(policies, clock)]);
    const ports = [...services.items].flatMap(([key, service]) => openingText(key, service) ?? []).sort();
    if (ports.length > 0) progress.print(`--network on would open these ports on this machine: ${formatNames(ports)}.`);
    const chains = [...readPolicies(policies?.items ?? new Map()).policies.keys()];
    const names = [...new Set(chains.map((chain) => chain.replace(/^(?:in|out)\//, '')))].sort();
    if (names.length > 0) progress.print(`--network on would enforce these NetworkPolicies: ${formatNames(names)}.`);
  };
}

/**
 * Formats `shop/web (30080/TCP, 80/TCP)`: node ports, then load balancer ports, then external IPs. Returns undefined if
 * no port would open.
 */
function openingText(key: string, { type, ports, externalIPs = [] }: ServiceItem): string | undefined {
  const opening = [
    ...ports.flatMap(({ nodePort, protocol }) => (nodePort ? portText({ port: nodePort, protocol }) : [])),
    ...(type === 'LoadBalancer' ? ports.map(portText) : []),
    ...externalIPs.flatMap((address) => ports.map((port) => `${portText(port)} at ${address}`)),
  ];
  return opening.length > 0 ? `${key} (${opening.join(', ')})` : undefined;
}

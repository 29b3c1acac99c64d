/** Finds what keeps Troupe's rules, or pods on other nodes, from working with an external network plug-in. Pure. */
import type { Obstacle } from '../../../networking/services/data-path.js';
import type { ExternalNetworkChoice } from '../../../networking/services/network-plugin.js';
import { summarizeNames } from '../../../schemas/findings/finding.js';
import type { PodRangeItem } from '../../../schemas/messages/pod-ranges-feed.js';

/** Their traffic passes the node's netfilter hooks. That of macvlan, Open vSwitch or eBPF redirects does not. */
const FILTERED_PLUGINS = new Set(['bridge', 'ptp', 'calico']);
const NAME_CHARS_MAX = 60;

/**
 * Returns one line with cause and fix if no pod may be connected by this plug-in. `plugin` is undefined if its
 * configuration could not be read.
 */
export function findPluginProblem(
  plugin: string | undefined,
  { services, policies }: ExternalNetworkChoice,
  areBridgesFiltered: () => boolean,
): string | undefined {
  if (policies === 'troupe' && !FILTERED_PLUGINS.has(plugin ?? '')) {
    const name = plugin
      ? `the CNI plug-in ${JSON.stringify(plugin.slice(0, NAME_CHARS_MAX))}`
      : 'an unknown CNI plug-in';
    return `Troupe cannot enforce NetworkPolicies with ${name}: leave them to it with --network-policies external`;
  }
  if (plugin === 'bridge' && [services, policies].includes('troupe') && !areBridgesFiltered())
    return 'traffic on the CNI bridge would bypass Services and NetworkPolicies: load the kernel module br_netfilter, and set net.bridge.bridge-nf-call-iptables=1';
  return undefined;
}

/** `ranges` has the items of all nodes by name. */
export function findDisagreement(ranges: ReadonlyMap<string, PodRangeItem>, own: string): readonly Obstacle[] {
  const others = [...ranges].flatMap(([node, { isExternal }]) => (isExternal || node === own ? [] : node));
  if (others.length === 0) return [];
  return [
    {
      cause: `pods cannot reach those on ${summarizeNames(others.sort())}, where Troupe's own network is in use`,
      fix: 'give all nodes the same --network-plugin',
    },
  ];
}

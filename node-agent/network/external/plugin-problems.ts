/** Finds what keeps Troupe's rules, or pods on other nodes, from working with an external network plug-in. Pure. */
import type { Obstacle } from '../../../networking/services/data-path.js';
import { type ExternalNetworkChoice, usesTroupeRules } from '../../../networking/services/network-plugin.js';
import { summarizeNames } from '../../../schemas/findings/finding.js';
import type { PodRangeItem } from '../../../schemas/messages/pod-ranges-feed.js';

/** Their traffic passes the node's netfilter hooks. That of macvlan, Open vSwitch or eBPF redirects does not. */
const FILTERED_PLUGINS = new Set(['bridge', 'ptp', 'calico']);
/** Later plug-ins of a chain that leave it that way. Cilium, for example, can also be chained, and does not. */
const FILTERED_CHAINED = new Set([
  'portmap',
  'bandwidth',
  'tuning',
  'firewall',
  'sbr',
  'loopback',
  'istio-cni',
  'linkerd-cni',
  'kuma-cni',
  'consul-cni',
]);
const NAME_CHARS_MAX = 60;

/** Returns one line with cause and fix if no pod may be connected by these plug-ins. '' is one that is unknown. */
export function findPluginProblem(
  [main = '', ...chained]: readonly string[],
  choice: ExternalNetworkChoice,
  areBridgesFiltered: () => boolean,
): string | undefined {
  const unfiltered = FILTERED_PLUGINS.has(main) ? chained.find((type) => !FILTERED_CHAINED.has(type)) : main;
  if (choice.policies === 'troupe' && unfiltered !== undefined) {
    const name = unfiltered
      ? `the CNI plug-in ${JSON.stringify(unfiltered.slice(0, NAME_CHARS_MAX))}`
      : 'an unknown CNI plug-in';
    return `Troupe cannot enforce NetworkPolicies with ${name}: leave them to it with --network-policies external`;
  }
  if (main === 'bridge' && usesTroupeRules(choice) && !areBridgesFiltered())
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

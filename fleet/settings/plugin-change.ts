/** Checks `--network-plugin` before a machine gets it, because a node agent that refuses the value does not start. */
import type { ClusterClient } from '../../client/cluster-client.js';
import { hasExternalNetwork } from '../../schemas/addresses/pod-ranges.js';
import { summarizeNames } from '../../schemas/findings/finding.js';
import type { SettingFlags } from '../../schemas/fleet/settings.js';
import type { Node } from '../../schemas/meta/object.js';

export const PLUGIN_FLAG = '--network-plugin';

export const isPluginExternal = (flags: SettingFlags): boolean => flags[PLUGIN_FLAG]?.at(-1) === 'external';

/** Returns the arguments that `troupe join` needs besides the token. */
export const joinArgumentsOf = (flags: SettingFlags): readonly string[] =>
  isPluginExternal(flags) ? ['--runtime', 'containerd'] : [];

/** Returns one line for each problem. `flags` are those that the nodes would get. Pure. */
export function pluginChangeProblems(nodes: readonly Node[], flags: SettingFlags): string[] {
  const isExternal = isPluginExternal(flags);
  const runtimeOf = ({ status }: Node) => status?.nodeInfo?.containerRuntimeVersion?.split(':')[0];
  const changing = nodes.filter((node) => hasExternalNetwork(node) !== isExternal && runtimeOf(node) !== 'simulated');
  const describe = (matches: (node: Node) => boolean, problem: string) => {
    const names = changing.filter(matches).map(({ metadata }) => metadata.name);
    return names.length > 0 ? [`${PLUGIN_FLAG} cannot be changed on ${summarizeNames(names)}: ${problem}`] : [];
  };
  return [
    ...describe(
      (node) => runtimeOf(node) === 'docker',
      'Docker never calls CNI plug-ins; run `troupe change-runtime containerd` there first',
    ),
    ...describe(
      ({ spec }) => !spec?.unschedulable,
      'running pods would lose their network; run `kubectl drain NAME --ignore-daemonsets` first',
    ),
  ];
}

/** Without `names`, all nodes get the flags. */
export async function findPluginChangeProblems(
  client: ClusterClient,
  flags: SettingFlags,
  names?: readonly string[],
): Promise<string[]> {
  const items = await client.list<Node>('/api/v1/nodes');
  return pluginChangeProblems(
    items.filter(({ metadata }) => names?.includes(metadata.name) ?? true),
    flags,
  );
}

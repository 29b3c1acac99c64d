/** Finds out from a CNI configuration which plug-ins make and change a pod's first interface. Pure. */
import { posix } from 'node:path';
import { parseInfo } from './runtime-facts.js';

/** Multus may name its own file as the default network. */
const DEPTH_MAX = 6;
const UNKNOWN = [''];

interface CniConfig {
  readonly type?: unknown;
  readonly plugins?: unknown;
  /** Flannel's settings for the plug-in that it calls. */
  readonly delegate?: object;
  /** Multus's networks, of which the first is the default one. */
  readonly delegates?: unknown;
  /** Multus's other way to name the default network. The path is the one in its own container. */
  readonly clusterNetwork?: unknown;
  readonly vlan?: unknown;
}

/** Returns the text of another file in the configuration directory. */
type ReadConfig = (name: string) => string | undefined;

function chainOf(config: CniConfig | null | undefined, read: ReadConfig, depth: number): readonly string[] {
  if (!config || depth > DEPTH_MAX) return UNKNOWN;
  const { type, plugins, delegate, delegates, clusterNetwork, vlan } = config;
  const inner = (one: CniConfig | undefined) => chainOf(one, read, depth + 1);
  if (Array.isArray(plugins) && plugins.length > 0) return plugins.flatMap(inner);
  if (typeof type !== 'string') return UNKNOWN;
  if (type === 'flannel') return inner({ type: 'bridge', ...delegate });
  // The kernel does not pass tagged frames to the node's rules.
  if (type === 'bridge' && vlan) return ['bridge with a VLAN'];
  if (!type.startsWith('multus')) return [type];
  if (typeof clusterNetwork === 'string' && clusterNetwork !== '')
    return clusterNetwork.startsWith('/') ? inner(parseInfo(read(posix.basename(clusterNetwork)))) : UNKNOWN;
  return Array.isArray(delegates) ? inner(delegates[0]) : UNKNOWN;
}

/** Returns their types in the order of the calls. The list is never empty, and has '' for a plug-in that is unknown. */
export const pluginChainOf = (config: string | undefined, read: ReadConfig): readonly string[] =>
  chainOf(parseInfo<CniConfig>(config), read, 0);

/** Renders `/configz`: those fields of a KubeletConfiguration that have a counterpart in the agent. Pure. */
import { agentLimits } from '../agent-limits.js';
import type { NodeAgentOptions } from '../node/agent-dependencies.js';
import type { MachineFacts } from './node-sample.js';

export function kubeletConfig(options: NodeAgentOptions, { cgroupDriver }: Pick<MachineFacts, 'cgroupDriver'>): object {
  return {
    kubeletconfig: {
      port: options.agentPort ?? 0,
      readOnlyPort: 0,
      clusterDomain: options.clusterDomain ?? 'cluster.local',
      clusterDNS: options.clusterDns?.servers,
      cgroupDriver,
      maxPods: options.podsMax ?? agentLimits.podsDefault,
      nodeStatusUpdateFrequency: `${agentLimits.heartbeatMs / 1000}s`,
      evictionHard: options.evictionHard,
      systemReserved: options.systemReserved,
      allowedUnsafeSysctls: options.unsafeSysctls,
      seccompDefault: options.seccompDefault ?? true,
      failSwapOn: false,
    },
  };
}

/** Starts a cluster over NATS and Redis whose simulated nodes are divided among several agent processes. */
import { ClusterProcesses } from '../../test/harness/cluster/cluster-processes.js';
import { noUpstream } from '../../test/harness/cluster/troupe-process.js';

/** 32,768 node subnets. The default range has 4,096. */
const CLUSTER_CIDR = '10.128.0.0/9';
export const NODES_PER_AGENT = 2_500;

/** Starts only the first agent. */
export function startLargeCluster(
  hosts: number,
  nodes: number,
  agentExecArgv: readonly string[] = [],
): Promise<ClusterProcesses> {
  return ClusterProcesses.start({
    hosts,
    hostFlags: ['--cluster-cidr', CLUSTER_CIDR],
    nodes: Math.min(nodes, NODES_PER_AGENT),
    execArgv: process.execArgv,
    nodeExecArgv: agentExecArgv,
  });
}

/** Starts the next agent of a cluster that is to have `nodes` in all. Resolves when its nodes have registered. */
export async function addAgent(processes: ClusterProcesses, nodes: number): Promise<void> {
  const count = Math.min(NODES_PER_AGENT, nodes - processes.nodes.length * NODES_PER_AGENT);
  const flags = ['--runtime', 'simulated', '--nodes', String(count), ...noUpstream];
  const agent = processes.role('node', `node-${processes.nodes.length + 1}`, flags);
  processes.nodes.push(agent);
  await agent.prints(/ ready after/);
}

/**
 * A cluster whose simulated nodes run in a process of their own, so that they do not share a thread with the control
 * plane: one host, one gateway and one agent, over NATS and Redis.
 */
import { ClusterProcesses, whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import type { RedisCommitsResult, RedisCommitsRun } from '../bare/redis-commits.js';
import { targetOf } from './kubeconfig.js';
import { cpuMs } from './process-facts.js';
import { Subprocess } from './subprocess.js';
import type { Target } from './target.js';

export class SimulatedCluster {
  private constructor(private readonly processes: ClusterProcesses) {}

  /** Resolves when every process is ready. Throws if nats-server or redis-server is missing. */
  static async start(nodes: number): Promise<SimulatedCluster> {
    const reason = whyNoCluster();
    if (reason !== undefined) throw new Error(reason);
    return new SimulatedCluster(await ClusterProcesses.start({ hosts: 1, nodes }));
  }

  get kubeconfig(): string {
    return this.processes.kubeconfig;
  }

  get target(): Target {
    return targetOf(this.kubeconfig);
  }

  /** The processes of the control plane, including NATS and Redis but not the nodes. */
  get pids(): readonly number[] {
    const { gateway, nats, redis, hosts } = this.processes;
    return [gateway, nats, redis, ...hosts].map(({ pid }) => pid);
  }

  /** The CPU time that the control plane has used so far. */
  cpuMs(): number {
    return this.pids.reduce((sum, pid) => sum + cpuMs(pid), 0);
  }

  /** The baseline of the store: how many objects of this size the cluster's Redis alone commits per second. */
  async measureBareCommits(bodyBytes: number): Promise<number> {
    const program = Subprocess.start('bare/redis-commits');
    const run: RedisCommitsRun = { port: this.processes.redis.port, bodyBytes, inFlight: 64, measuredMs: 2_000 };
    try {
      return (await program.ask<RedisCommitsResult>(run)).perSecond;
    } finally {
      await program.stop();
    }
  }

  stop(): Promise<void> {
    return this.processes.stop();
  }
}

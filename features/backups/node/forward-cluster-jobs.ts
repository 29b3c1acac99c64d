/** In the node's container: passes the cluster's jobs on to `troupe up`. */
import type { AgentBackups } from '../../../node-agent/node/agent-features.js';
import type { NodeContainerLink } from '../../feature.js';
import { CALLS } from '../container/messages.js';

export const forwardClusterJobs = (own: AgentBackups, { link }: NodeContainerLink): AgentBackups => ({
  ...own,
  async poll(job) {
    const { clusterJobs } = await import('./cluster-jobs.js');
    return Object.hasOwn(clusterJobs, job.kind) ? link.call(CALLS.pollJob, job) : own.poll(job);
  },
  async cancel(id) {
    await Promise.all([own.cancel(id), link.call(CALLS.cancelJob, id)]);
  },
});

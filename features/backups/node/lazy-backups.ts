/** Loads a node's backup jobs with the first request, or at the start if the last agent left work unfinished. */
import { readdir } from 'node:fs/promises';
import type { AgentBackups, AgentView } from '../../../node-agent/node/agent-features.js';
import type { NodeContext } from '../../feature.js';
import type { NodeBackups } from './node-backups.js';

/** The entries beside the volumes that `NodeBackups` recovers. */
const UNFINISHED = /^\.(transfer|staging)-/;

export function createLazyBackups(node: NodeContext, agent: AgentView): AgentBackups {
  let loaded: Promise<NodeBackups> | undefined;
  const load = () => (loaded ??= import('./node-backups.js').then(({ NodeBackups }) => new NodeBackups(node, agent)));
  return {
    async start() {
      const root = agent.volumes.builtIn?.directories.root;
      if (root && (await readdir(root).catch(() => [])).some((name) => UNFINISHED.test(name)))
        await (await load()).thawed;
    },
    poll: async (job) => (await load()).poll(job),
    cancel: async (id) => (await load()).jobs.cancel(id),
    stop: async () => (await loaded)?.jobs.stop(),
  };
}

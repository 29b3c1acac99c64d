/** Mutations of the scheduling and node rules that span several processes. The full simulation must detect each. */
import type { Mutation } from '../mutations.js';

export const fullMutations: readonly Mutation[] = [
  {
    name: 'a workload controller counts terminated pods from a stale view',
    module: 'actors/controllers/workloads/workload-controller.js',
    find: 'await this.#pods.fresh();',
    replace: '',
  },
  {
    name: 'scheduling does not pause after a generation bump',
    module: 'actors/scheduler/auction/recovery-hold.js',
    find: 'return this.#isActive;',
    replace: 'return false;',
  },
  {
    name: 'a pod whose binding was lost is not bound again to its node',
    module: 'actors/node-links/pod-reports.js',
    find: 'if (cache.storeGeneration === 0 ||',
    replace: 'if (true ||',
  },
  {
    name: 'an agent accepts a new generation before reporting its pods',
    module: 'node-agent/node/pod-sync.js',
    find: 'if (!bumped || this.deps.pods.size === 0)',
    replace: 'if (true)',
  },
  {
    name: 'a silent node is tainted without being probed',
    module: 'actors/node-links/shared-heartbeats.js',
    find: 'const silent = new Set();',
    replace: 'return new Set(nodes);',
  },
];

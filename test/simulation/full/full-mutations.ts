/** Mutations of the scheduling and node rules that span several processes. The full simulation must detect each. */
import type { Mutation } from '../mutations.js';

export const fullMutations: readonly Mutation[] = [
  {
    name: 'the ends of pods are counted as this process happens to see them',
    module: 'actors/controllers/workloads/workload-controller.js',
    find: 'await this.#pods.fresh();',
    replace: '',
  },
  {
    name: 'nothing is held after a raise',
    module: 'actors/scheduler/auction/recovery-hold.js',
    find: 'this.#isActive = true;',
    replace: '',
  },
  {
    name: 'a pod whose bind was lost is not taken back to where it runs',
    module: 'actors/node-links/pod-reports.js',
    find: 'if (cache.storeGeneration === 0 ||',
    replace: 'if (true ||',
  },
  {
    name: 'an agent obeys a new generation before it has told what it runs',
    module: 'node-agent/node/pod-sync.js',
    find: 'if (!bumped || this.deps.pods.size === 0)',
    replace: 'if (true)',
  },
  {
    name: 'a silent node is tainted without being asked itself',
    module: 'actors/node-links/shared-heartbeats.js',
    find: 'const silent = new Set();',
    replace: 'return new Set(nodes);',
  },
];

/** Mutations of the ReplicationController and autoscaler rules. The cluster simulation must detect each. */
import type { Mutation } from './mutations.js';

const AUTOSCALING = 'actors/controllers/autoscaling/';

export const scalerMutations: readonly Mutation[] = [
  {
    name: 'a ReplicationController ignores changes to its replica count',
    module: 'actors/controllers/workloads/replication-controller-workload.js',
    find: 'decide: decideReplicas,',
    replace: 'decide: (seen) => ({ ...decideReplicas(seen), ...(seen.pods.length > 0 && { steps: [] }) }),',
  },
  {
    name: 'an autoscaler exceeds maxReplicas',
    module: `${AUTOSCALING}scaling-rules.js`,
    find: '[max, TOO_MANY]',
    replace: '[growth, TOO_MANY]',
  },
  {
    name: 'the recommendations of an autoscaler never expire',
    module: `${AUTOSCALING}scaling-history.js`,
    find: 'atMs > nowMs - seconds * 1000',
    replace: 'true',
  },
];

/** Lists all mutations, each with the kind of simulation that must detect it. */
import { fullMutations } from './full/full-mutations.js';
import { feedMutations } from './hosts/feed-mutations.js';
import { hostMutations } from './hosts/host-mutations.js';
import { jobMutations } from './job-mutations.js';
import { failoverMutations } from './failover/failover-mutations.js';
import type { SimulationKind } from './simulation-kinds.js';
import { mutations, type Mutation } from './mutations.js';
import { quotaMutations } from './quota-mutations.js';
import { scalerMutations } from './scaler-mutations.js';
import { siteMutations } from './sites/site-mutations.js';
import { sinkMutations } from './sinks/sink-mutations.js';

export interface JudgedMutation extends Mutation {
  readonly by: SimulationKind;
}

export const allMutations: readonly JudgedMutation[] = [
  ...[...mutations, ...jobMutations, ...quotaMutations, ...scalerMutations].map((mutation) => ({
    ...mutation,
    by: 'clusters' as const,
  })),
  ...[...hostMutations, ...feedMutations].map((mutation) => ({ ...mutation, by: 'hosts' as const })),
  ...failoverMutations.map((mutation) => ({ ...mutation, by: 'keepers' as const })),
  ...fullMutations.map((mutation) => ({ ...mutation, by: 'full' as const })),
  ...siteMutations.map((mutation) => ({ ...mutation, by: 'sites' as const })),
  ...sinkMutations.map((mutation) => ({ ...mutation, by: 'sinks' as const })),
];

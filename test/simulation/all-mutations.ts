/** Lists all mutations, each with the kind of simulation or the test that must detect it. */
import { fullMutations } from './full/full-mutations.js';
import { cacheMutations } from './hosts/cache-mutations.js';
import { feedMutations } from './hosts/feed-mutations.js';
import { hostMutations } from './hosts/host-mutations.js';
import { jobMutations } from './job-mutations.js';
import { failoverMutations } from './failover/failover-mutations.js';
import type { SimulationKind } from './simulation-kinds.js';
import { mutations, type Mutation } from './mutations.js';
import { quotaMutations } from './quota-mutations.js';
import { scalerMutations } from './scaler-mutations.js';
import { copyMutations } from './sites/copy-mutations.js';
import { siteMutations } from './sites/site-mutations.js';
import { reshardingMutations } from './hosts/resharding-mutations.js';
import { routingMutations } from './full/routing-mutations.js';
import { storeMutations } from './stores/store-mutations.js';
import { sinkMutations } from './sinks/sink-mutations.js';
import { helmMutations } from './helm/helm-mutations.js';
import { deviceMutations } from './devices/device-mutations.js';
import { shareMutations } from './shares/share-mutations.js';
import { federationMutations } from './federation/federation-mutations.js';
import { mistakeMutations } from './mistakes/mistake-mutations.js';
import { reconnectMutations } from './reconnects/reconnect-mutations.js';
import { cloneMutations } from './clones/clone-mutations.js';
import { outdatedMutations } from './outdated/outdated-mutations.js';
import { agentMutations } from './agents/agent-mutations.js';
import { agingMutations } from './aging/aging-mutations.js';
import { encryptionMutations } from './encryption/encryption-mutations.js';
import { migrationMutations } from './migrations/migration-mutations.js';
import { stallMutations } from './stalls/stall-mutations.js';
import { type TestedMutation, testedMutations } from './tested-mutations.js';
import { healingMutations } from './healing/healing-mutations.js';
import { neighborMutations } from './neighbors/neighbor-mutations.js';
import { backupMutations } from './backups/backup-mutations.js';
import { replacementMutations } from './replacement/replacement-mutations.js';

export type JudgedMutation = (Mutation & { readonly by: SimulationKind }) | (TestedMutation & { readonly by: 'test' });

export const allMutations: readonly JudgedMutation[] = [
  ...[...mutations, ...jobMutations, ...quotaMutations, ...scalerMutations].map((mutation) => ({
    ...mutation,
    by: 'clusters' as const,
  })),
  ...[...hostMutations, ...feedMutations, ...cacheMutations, ...reshardingMutations].map((mutation) => ({
    ...mutation,
    by: 'hosts' as const,
  })),
  ...failoverMutations.map((mutation) => ({ ...mutation, by: 'keepers' as const })),
  ...[...fullMutations, ...routingMutations].map((mutation) => ({ ...mutation, by: 'full' as const })),
  ...healingMutations.map((mutation) => ({ ...mutation, by: 'healing' as const })),
  ...neighborMutations.map((mutation) => ({ ...mutation, by: 'neighbors' as const })),
  ...siteMutations.map((mutation) => ({ ...mutation, by: 'sites' as const })),
  ...storeMutations.map((mutation) => ({ ...mutation, by: 'stores' as const })),
  ...sinkMutations.map((mutation) => ({ ...mutation, by: 'sinks' as const })),
  ...helmMutations.map((mutation) => ({ ...mutation, by: 'helm' as const })),
  ...backupMutations.map((mutation) => ({ ...mutation, by: 'backups' as const })),
  ...deviceMutations.map((mutation) => ({ ...mutation, by: 'devices' as const })),
  ...shareMutations.map((mutation) => ({ ...mutation, by: 'shares' as const })),
  ...federationMutations.map((mutation) => ({ ...mutation, by: 'federation' as const })),
  ...copyMutations.map((mutation) => ({ ...mutation, by: 'copies' as const })),
  ...mistakeMutations.map((mutation) => ({ ...mutation, by: 'mistakes' as const })),
  ...reconnectMutations.map((mutation) => ({ ...mutation, by: 'reconnects' as const })),
  ...cloneMutations.map((mutation) => ({ ...mutation, by: 'clones' as const })),
  ...outdatedMutations.map((mutation) => ({ ...mutation, by: 'outdated' as const })),
  ...agentMutations.map((mutation) => ({ ...mutation, by: 'agents' as const })),
  ...replacementMutations.map((mutation) => ({ ...mutation, by: 'replacement' as const })),
  ...agingMutations.map((mutation) => ({ ...mutation, by: 'aging' as const })),
  ...encryptionMutations.map((mutation) => ({ ...mutation, by: 'encryption' as const })),
  ...migrationMutations.map((mutation) => ({ ...mutation, by: 'migrations' as const })),
  ...stallMutations.map((mutation) => ({ ...mutation, by: 'stalls' as const })),
  ...testedMutations.map((mutation) => ({ ...mutation, by: 'test' as const })),
];

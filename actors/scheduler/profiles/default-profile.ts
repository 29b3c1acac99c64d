/** The scheduler's configuration and its defaults, which follow Kubernetes v1.37. */
import type { SpreadConstraint } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import type { RebalanceSettings } from '../rebalancing/rebalance-settings.js';
import { defaultFilters, defaultScores } from './plugins.js';

export interface SchedulerConfiguration {
  /** By `schedulerName`. Pods that name another scheduler are ignored. */
  readonly profiles: ReadonlyMap<string, SchedulerProfile>;
  /** The initial and maximum backoff of an unschedulable pod. */
  readonly podInitialBackoffMs: number;
  readonly podMaxBackoffMs: number;
  /** If absent, running pods are never moved. */
  readonly rebalancing?: RebalanceSettings | undefined;
}

const cpuAndMemory = ['cpu', 'memory'];

/**
 * The default spread constraints. Kubernetes also spreads by hostname. Here LeastAllocated has that effect, because
 * counting each owner's pods per node would need memory proportional to nodes × owners.
 */
export const systemSpread: readonly SpreadConstraint[] = [
  {
    topologyKey: 'topology.kubernetes.io/zone',
    maxSkew: 5,
    minDomains: 1,
    isHard: false,
    honorsAffinity: true,
    honorsTaints: false,
  },
];

export const defaultProfile: SchedulerProfile = {
  schedulerName: 'default-scheduler',
  filters: defaultFilters,
  scores: defaultScores,
  ignoredResources: [],
  ignoredResourceGroups: [],
  scoring: { type: 'LeastAllocated', resources: cpuAndMemory.map((name) => ({ name, weight: 1 })) },
  balancedResources: cpuAndMemory,
  defaultSpread: systemSpread,
  hardPodAffinityWeight: 1,
  ignorePreferredTermsOfExistingPods: false,
  preempts: true,
  minCandidateNodesPercentage: 10,
  minCandidateNodesAbsolute: 100,
  percentageOfNodesToScore: 0,
};

export const defaultConfiguration: SchedulerConfiguration = {
  profiles: new Map([[defaultProfile.schedulerName, defaultProfile]]),
  podInitialBackoffMs: 1_000,
  podMaxBackoffMs: 10_000,
};

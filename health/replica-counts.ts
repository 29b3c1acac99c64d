/** Reads the replica counts of a workload, whose fields differ by kind, and finds what its rollout still lacks. Pure. */
import type { KubeObject } from '../schemas/meta/object.js';

export interface ReplicaCounts {
  readonly wanted: number;
  readonly existing: number;
  /** The pods of the current template. */
  readonly updated: number;
  readonly ready: number;
  /** The pods that have been ready for `minReadySeconds`. */
  readonly available: number;
}

export type ReportedCounts = Omit<ReplicaCounts, 'wanted'>;

/** What a rollout waits for, in the order in which it happens. */
export type RolloutStep = 'Updating' | 'OldPodsRemain' | 'AwaitingAvailability';

type CountFields = Readonly<Record<keyof ReportedCounts, string>>;

const DEPLOYMENT_FIELDS: CountFields = {
  existing: 'replicas',
  updated: 'updatedReplicas',
  ready: 'readyReplicas',
  available: 'availableReplicas',
};
/** These kinds have no revisions, so every pod is up to date. */
const REPLICA_SET_FIELDS: CountFields = { ...DEPLOYMENT_FIELDS, updated: 'replicas' };
const DAEMON_SET_FIELDS: CountFields = {
  existing: 'currentNumberScheduled',
  updated: 'updatedNumberScheduled',
  ready: 'numberReady',
  available: 'numberAvailable',
};
const FIELDS_BY_KIND = new Map([
  ['DaemonSet', DAEMON_SET_FIELDS],
  ['ReplicaSet', REPLICA_SET_FIELDS],
  ['ReplicationController', REPLICA_SET_FIELDS],
]);

/** Keeps the sum over a thousand members within an int32. */
const COUNT_MAX = 1_000_000;

/** Returns 0 for anything that is not a count, because a member's status is untrusted. */
export const countOf = (value: unknown): number =>
  Number.isInteger(value) ? Math.min(COUNT_MAX, Math.max(0, value as number)) : 0;

export function countsInStatus(kind: string, status: Readonly<Record<string, unknown>> = {}): ReportedCounts {
  const fields = FIELDS_BY_KIND.get(kind) ?? DEPLOYMENT_FIELDS;
  return {
    existing: countOf(status[fields.existing]),
    updated: countOf(status[fields.updated]),
    ready: countOf(status[fields.ready]),
    available: countOf(status[fields.available]),
  };
}

/** For Deployments, StatefulSets, DaemonSets, ReplicaSets and ReplicationControllers. */
export function replicaCountsOf({ kind, spec, status }: KubeObject): ReplicaCounts {
  const wanted: number | undefined = kind === 'DaemonSet' ? status?.desiredNumberScheduled : spec?.replicas;
  return { wanted: wanted ?? 0, ...countsInStatus(kind, status) };
}

/** The updated pods that are certainly ready. A status does not say which of its pods are the ready ones. */
export const updatedReadyOf = ({ existing, updated, ready }: ReplicaCounts): number =>
  Math.max(0, ready - Math.max(0, existing - updated));

/** How many of the wanted pods keep an old template on purpose, because of a partition or the strategy OnDelete. */
export function keptPodsOf({ spec }: KubeObject, wanted: number): number {
  const { type, rollingUpdate } = spec?.updateStrategy ?? {};
  return type === 'OnDelete' ? wanted : Math.min(wanted, rollingUpdate?.partition ?? 0);
}

/** Returns undefined if the rollout is complete. The counts must be of the current generation. */
export function pendingStepOf(counts: ReplicaCounts, keptPods = 0): RolloutStep | undefined {
  const { wanted, existing, updated, available } = counts;
  if (updated < wanted - keptPods) return 'Updating';
  if (existing > wanted) return 'OldPodsRemain';
  return available < wanted ? 'AwaitingAvailability' : undefined;
}

/** How far one member has come with a workload, from the status that it reports. The status is untrusted. Pure. */
import { isPastDeadline } from '../../../../health/workload-health.js';
import { countOf, countsInStatus, pendingStepOf, type ReportedCounts } from '../../../../health/replica-counts.js';
import { valueAtPath } from '../../../../schemas/kinds/custom-scale.js';
import type { Condition } from '../../../../schemas/meta/object.js';
import type { WorkItem } from '../objects/work-view.js';

export interface Progress {
  /** The member's controller has seen the wanted version. Until then no replica counts as updated. */
  readonly isObserved: boolean;
  readonly desired: number;
  readonly replicas: number;
  readonly updated: number;
  readonly ready: number;
  readonly available: number;
  /** All desired replicas are updated and available, and no other remains. */
  readonly isComplete: boolean;
  /** Why the wanted version has exceeded its progress deadline in the member. */
  readonly timeout: string | undefined;
}

type Status = Readonly<Record<string, unknown>>;

export function conditionIn(status: Status | undefined, type: string): Condition | undefined {
  const conditions = status?.['conditions'];
  return Array.isArray(conditions) ? conditions.find((condition) => condition?.type === type) : undefined;
}

/** The other built-in workloads name their counts as a Deployment does. */
const KINDS_BY_TYPE: Readonly<Record<string, string>> = {
  'daemonsets.apps': 'DaemonSet',
  'replicasets.apps': 'ReplicaSet',
  replicationcontrollers: 'ReplicationController',
};

/** If the kind does not count its ready replicas, the condition Ready decides for all. */
function customCountsOf(status: Status, paths: readonly string[]): ReportedCounts {
  const isUnready = paths[2] === paths[0] && (conditionIn(status, 'Ready')?.status ?? 'True') !== 'True';
  const [existing = 0, updated = 0, ready = 0, available = 0] = paths.map((path) =>
    countOf(valueAtPath({ status }, path)),
  );
  return isUnready ? { existing, updated, ready: 0, available: 0 } : { existing, updated, ready, available };
}

/** Whether the member has rolled out the wanted version, apart from `keptPods` that keep an older one on purpose. */
export function hasRolledOut(progress: Omit<Progress, 'isComplete'>, keptPods = 0): boolean {
  const { isObserved, desired, replicas, updated, ready, available } = progress;
  // A member may report more available pods than it has.
  const counts = { wanted: desired, existing: replicas, updated, ready, available: Math.min(available, replicas) };
  return isObserved && pendingStepOf(counts, keptPods) === undefined;
}

/** `share` is the number of replicas that count for the member, if its Work may specify more. */
export function progressOf(
  type: string,
  work: WorkItem | undefined,
  revision: string | undefined,
  share?: number,
): Progress {
  const { generation = 0, replicas: specified, status = {} } = work?.object ?? {};
  const isDelivered = work !== undefined && work.isApplied && work.revision === revision && work.object !== undefined;
  const isBatch = type.endsWith('.batch');
  // Not every operator reports the generation that it has seen.
  const seen = status['observedGeneration'] ?? (work?.countPaths && work.object?.status ? generation : -1);
  const isObserved = isDelivered && (isBatch || Number(seen) >= generation);
  const counts = work?.countPaths
    ? customCountsOf(status, work.countPaths)
    : countsInStatus(KINDS_BY_TYPE[type] ?? 'Deployment', status);
  const owned = work?.memberOwnsReplicas && share !== 0 ? specified : undefined;
  const desired = countOf(
    type === 'daemonsets.apps' ? status['desiredNumberScheduled'] : (owned ?? share ?? work?.replicas),
  );
  const progressing = isObserved ? conditionIn(status, 'Progressing') : undefined;
  const progress = {
    isObserved,
    desired,
    replicas: counts.existing,
    updated: isObserved ? Math.min(counts.updated, desired, counts.existing) : 0,
    ready: counts.ready,
    available: counts.available,
    timeout: isPastDeadline(progressing) ? String(progressing?.message) : undefined,
  };
  return { ...progress, isComplete: hasRolledOut(progress) };
}

/** Whether the member has created the pods of its Work, or is not going to, so that it needs no reservation. */
export function hasCreatedPods(type: string, work: WorkItem | undefined, size: number): boolean {
  // A share is committed before its Work is scaled. That of a singleton is only the size at which it was placed.
  const wanted = (work?.isSingleton ? work.replicas : undefined) ?? size;
  if (!work || (work.replicas ?? wanted) < wanted) return false;
  if (work.rejection !== undefined) return true;
  const { isObserved, updated, timeout } = progressOf(type, work, work.revision);
  const status = work.object?.status;
  if (!isObserved) return false;
  if (type === 'jobs.batch')
    return status?.['startTime'] !== undefined || conditionIn(status, 'Suspended') !== undefined;
  const isStalled =
    conditionIn(status, 'ReplicaFailure') ?? conditionIn(status, 'Progressing')?.reason === 'DeploymentPaused';
  const isUnknown = work.memberOwnsReplicas || type === 'cronjobs.batch';
  return updated >= wanted || timeout !== undefined || Boolean(isStalled) || isUnknown;
}

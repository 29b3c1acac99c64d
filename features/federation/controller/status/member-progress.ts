/** How far one member has come with a workload, from the status that it reports. The status is untrusted. Pure. */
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

/** Keeps the sum of a thousand members within an int32. */
const COUNT_MAX = 1_000_000;

export const countOf = (value: unknown): number =>
  Number.isInteger(value) ? Math.min(COUNT_MAX, Math.max(0, value as number)) : 0;

export function conditionIn(status: Status | undefined, type: string): Condition | undefined {
  const conditions = status?.['conditions'];
  return Array.isArray(conditions) ? conditions.find((condition) => condition?.type === type) : undefined;
}

const FIELDS = ['replicas', 'updatedReplicas', 'readyReplicas', 'availableReplicas'];
const SET_FIELDS = ['replicas', 'replicas', 'readyReplicas', 'availableReplicas'];
const fieldsByType: Readonly<Record<string, readonly string[]>> = {
  'daemonsets.apps': ['currentNumberScheduled', 'updatedNumberScheduled', 'numberReady', 'numberAvailable'],
  'replicasets.apps': SET_FIELDS,
  replicationcontrollers: SET_FIELDS,
};

/** If the kind does not count its ready replicas, the condition Ready decides for all. */
function customCountsOf(status: Status, paths: readonly string[]): number[] {
  const isUnready = paths[2] === paths[0] && (conditionIn(status, 'Ready')?.status ?? 'True') !== 'True';
  return paths.map((path, index) => (isUnready && index >= 2 ? 0 : countOf(valueAtPath({ status }, path))));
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
  const [replicas = 0, current = 0, ready = 0, available = 0] = work?.countPaths
    ? customCountsOf(status, work.countPaths)
    : (fieldsByType[type] ?? FIELDS).map((field) => countOf(status[field]));
  const owned = work?.memberOwnsReplicas && share !== 0 ? specified : undefined;
  const desired = countOf(
    type === 'daemonsets.apps' ? status['desiredNumberScheduled'] : (owned ?? share ?? work?.replicas),
  );
  const updated = isObserved ? Math.min(current, desired, replicas) : 0;
  const progressing = isObserved ? conditionIn(status, 'Progressing') : undefined;
  return {
    isObserved,
    desired,
    replicas,
    updated,
    ready,
    available,
    isComplete: isObserved && updated === desired && replicas === desired && available >= desired,
    timeout: progressing?.reason === 'ProgressDeadlineExceeded' ? String(progressing.message) : undefined,
  };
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

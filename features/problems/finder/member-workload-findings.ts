/** Finds the workloads that do not run in their members. The hub has only their statuses, and no pods or Events. Pure. */
import { parseStoredSchedule } from '../../../migrations/readers/schemas/kinds/batch/stored-schedule.js';
import { findStoredTimeZoneError } from '../../../migrations/readers/schemas/kinds/batch/stored-time-zone.js';
import { isFederated } from '../../../schemas/federation/federated-namespace.js';
import {
  isFailure,
  pendingOf,
  REPLICAS_AVAILABLE,
  ROLLED_OUT,
  shortfallReasons,
} from '../../../schemas/federation/federation-report.js';
import type { Placement } from '../../../schemas/federation/placement.js';
import type { CronJob, Job, KubeObject } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { conditionWith, type Finding, type Lookup, MINUTE, sentence, sinceOf, timeOr } from './finding.js';

/** As long as a container may take to become ready. */
const DOWN_GRACE_MS = 2 * MINUTE;
/** As a Deployment's default progress deadline. */
const SHORT_GRACE_MS = 10 * MINUTE;
const OVERRUN_GRACE_MS = 30 * MINUTE;
const ADVICE = 'Check its pods and its members. `troupe problems` in a member names the cause.';

/** Members serve the objects of a federated namespace, with others that the hub may lack. */
export const isForMembers = async ({ metadata }: KubeObject, lookup: Lookup): Promise<boolean> =>
  isFederated((await lookup('namespaces', metadata.namespace!))?.metadata);

const inMembers = ({ metadata }: KubeObject): Pick<Finding, 'advice' | 'command'> => ({
  advice: ADVICE,
  command: `kubectl get pods -n ${metadata.namespace}`,
});

/** For Deployments, StatefulSets, DaemonSets, ReplicaSets and ReplicationControllers. */
export function findShortfall(workload: KubeObject): Finding[] {
  const condition = conditionWith(workload, REPLICAS_AVAILABLE, 'False');
  const propagated = conditionWith(workload, 'Propagated', 'False');
  if (!condition || (propagated && isFailure(propagated))) return [];
  const common = { ...inMembers(workload), sinceMs: sinceOf(workload, condition), cause: sentence(condition.message) };
  if (condition.reason === shortfallReasons.all) return [{ ...common, reason: 'WorkloadDown', graceMs: DOWN_GRACE_MS }];
  if (condition.reason === shortfallReasons.rejected)
    return [{ ...common, reason: 'CreateFailed', graceMs: DOWN_GRACE_MS }];
  return hasRolloutDeadline(workload) ? [] : [{ ...common, reason: 'NotReady', graceMs: SHORT_GRACE_MS }];
}

/** Such a workload may lack replicas for as long as it makes progress, and is reported as stuck otherwise. */
function hasRolloutDeadline(workload: KubeObject): boolean {
  if (conditionWith(workload, 'Progressing', 'True')?.reason === 'ReplicaSetUpdated') return true;
  const isRollingOut = conditionWith(workload, ROLLED_OUT, 'False') !== undefined;
  return isRollingOut && workload['spec'].updateStrategy?.type !== 'OnDelete';
}

/** Hides a finding outside federated namespaces, and if the Placement reports why the object does not run. */
const unlessExplained =
  (object: KubeObject): NonNullable<Finding['unless']> =>
  async (lookup, list) => {
    if (!(await isForMembers(object, lookup))) return true;
    const placements = await list('placements.troupe.dev', object.metadata.namespace);
    return placements
      .flatMap((entry) => pendingOf(entry.object as Placement))
      .some(
        (one) =>
          one.object === `${object.kind}/${object.metadata.name}` && isFailure(one) && one.reason !== 'NoClusters',
      );
  };

export function findUnstartedJob(object: KubeObject): Finding[] {
  const { spec, status = {} } = object as Job;
  const hasRun = Boolean(status.ready || status.succeeded || status.failed);
  const hasEnded = status.completionTime ?? conditionWith(object, 'Failed', 'True');
  const unstarted = conditionWith(object, REPLICAS_AVAILABLE, 'False');
  if ((hasRun && !unstarted) || hasEnded || spec.suspend) return [];
  const common = {
    ...inMembers(object),
    alert: 'KubeJobNotCompleted',
    sinceMs: timeOr(object, status.startTime),
    unless: unlessExplained(object),
  };
  if (unstarted) {
    const cause = `The Job runs only in some members: ${sentence(unstarted.message)}`;
    return [{ ...common, reason: 'NotReady', sinceMs: sinceOf(object, unstarted), graceMs: SHORT_GRACE_MS, cause }];
  }
  if (status.active)
    return [
      { ...common, reason: 'NotReady', graceMs: SHORT_GRACE_MS, cause: 'No pod of the Job is ready in a member.' },
    ];
  return [{ ...common, reason: 'CreateFailed', graceMs: DOWN_GRACE_MS, cause: 'No member reports a pod of the Job.' }];
}

/**
 * The Jobs exist only in members. The first run after the last success has failed if it is due and no longer active. It may
 * be stuck if it is still active long after the next one was due.
 */
export function findFailingCronJob(object: KubeObject): Finding[] {
  const { spec, status: { lastSuccessfulTime, active = [] } = {} } = object as CronJob;
  const schedule = parseStoredSchedule(spec.schedule);
  if (spec.suspend || typeof schedule === 'string') return [];
  if (spec.timeZone !== undefined && findStoredTimeZoneError(spec.timeZone) !== undefined) return [];
  const nextMs = schedule.next(timeOr(object, lastSuccessfulTime), spec.timeZone);
  if (nextMs === undefined) return [];
  // An earlier run may be stuck in one member, while later ones succeed in others.
  const activeMs = active.map(({ name }) => scheduledMsOf(name)).filter((ms) => ms >= timeOr(object));
  const dueMs = Math.min(nextMs, ...activeMs);
  const common = { ...inMembers(object), unless: unlessExplained(object) };
  const run = `the run that was due at ${formatTime(dueMs)}`;
  if (!active.some(({ name }) => scheduledMsOf(name) <= dueMs)) {
    const cause = `No member reports a successful Job since ${run}.`;
    return [{ ...common, reason: 'JobFailed', sinceMs: dueMs, graceMs: DOWN_GRACE_MS, cause }];
  }
  const sinceMs = schedule.next(dueMs, spec.timeZone);
  if (sinceMs === undefined) return [];
  const cause = `A later run is due, but ${run} has not finished.`;
  return [{ ...common, reason: 'NotReady', alert: 'KubeJobNotCompleted', sinceMs, graceMs: OVERRUN_GRACE_MS, cause }];
}

/** A scheduled Job's name ends in its time, in minutes. */
const scheduledMsOf = (jobName = ''): number => Number(jobName.slice(jobName.lastIndexOf('-') + 1)) * MINUTE;

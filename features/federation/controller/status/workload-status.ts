/** The status of a workload at the hub, as `kubectl rollout status`, Helm and Argo CD read it. Pure. */
import { countOf } from '../../../../health/replica-counts.js';
import { PROPAGATED, ROLLED_OUT } from '../../../../schemas/federation/federation-report.js';
import { conditionOf, setCondition } from '../../../../schemas/meta/conditions.js';
import type { Condition, Deployment, Job, KubeObject } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { finishOf } from '../../../../actors/controllers/workloads/job/job-finish.js';
import { availabilityCondition, type AvailabilityReport } from './availability-condition.js';
import { deploymentConditions } from './deployment-conditions.js';
import { combineCounts, type Counts, describeRollout, type Rollout, sumOf } from './replica-counts.js';

type Status = Record<string, unknown>;

/** These kinds have no progress deadline, so no member reports that their rollout has failed. */
const WITHOUT_DEADLINE: readonly string[] = ['statefulsets.apps', 'daemonsets.apps'];

export interface WorkloadReport extends AvailabilityReport {
  /** The message of a member in which the rollout has failed. */
  readonly failure: string | undefined;
  /** The status in the only member of a workload that is placed whole. */
  readonly ownerStatus: Readonly<Status> | undefined;
}

export function workloadStatusOf(type: string, object: KubeObject, report: WorkloadReport): Status {
  if (type === 'jobs.batch') return jobStatusOf(object as Job, report.ownerStatus);
  if (type === 'cronjobs.batch') return { ...(report.ownerStatus ?? object['status']) };
  const { members, problems, nowMs } = report;
  const counts = type === 'daemonsets.apps' ? daemonCountsOf(report) : combineCounts(report);
  const desired = type === 'daemonsets.apps' ? sumOf(members, (member) => member.desired) : report.desired;
  // These kinds count updated replicas, so they can show progress before every member has the generation.
  const showsProgress = ['deployments.apps', 'daemonsets.apps'].includes(type) && counts.updated < desired;
  const isObserved = report.isComplete || (members.length > 0 && members.every((member) => member.isObserved));
  const observedGeneration =
    isObserved || showsProgress ? object.metadata.generation : object['status']?.observedGeneration;
  const propagated: Condition = {
    type: PROPAGATED,
    status: problems.length > 0 ? 'False' : 'True',
    reason: problems[0]?.reason ?? 'Propagated',
    message: problems.map(({ message }) => message).join('; ') || describeRollout(report),
  };
  const earlier = conditionOf<Condition>(object['status']?.conditions, propagated.type);
  const conditions = [
    ...(type === 'deployments.apps' ? deploymentConditions(object as Deployment, counts, report) : []),
    ...setCondition(earlier && [earlier], propagated, formatTime(nowMs)),
    ...(WITHOUT_DEADLINE.includes(type) ? [rolledOutCondition(object, report)] : []),
    ...(report.isInSites ? [] : availabilityCondition(object, report)),
  ];
  return { ...countFields(type, counts, desired, report.ownerStatus), observedGeneration, conditions };
}

/** Progress shows as a new message. */
function rolledOutCondition({ metadata, status }: KubeObject, report: WorkloadReport): Condition {
  const earlier = conditionOf<Condition>(status?.conditions, ROLLED_OUT);
  const next: Condition = report.isComplete
    ? { type: ROLLED_OUT, status: 'True', reason: 'Complete', message: 'all replicas are available' }
    : {
        type: ROLLED_OUT,
        status: 'False',
        reason: 'Progressing',
        message: `${describeRollout(report)} (generation ${metadata.generation})`,
      };
  return earlier && earlier.message === next.message
    ? earlier
    : { ...next, lastTransitionTime: formatTime(report.nowMs) };
}

function daemonCountsOf({ members }: Rollout): Counts {
  const sum = (field: keyof Counts) => sumOf(members, (member) => Math.min(member[field], member.desired));
  return { replicas: sum('replicas'), updated: sum('updated'), ready: sum('ready'), available: sum('available') };
}

function countFields(type: string, counts: Counts, desired: number, owner: Readonly<Status> = {}): Status {
  const { replicas, updated, ready, available } = counts;
  const common = { replicas, readyReplicas: ready, availableReplicas: available };
  switch (type) {
    case 'daemonsets.apps':
      return {
        desiredNumberScheduled: desired,
        currentNumberScheduled: replicas,
        updatedNumberScheduled: updated,
        numberReady: ready,
        numberAvailable: available,
        numberUnavailable: desired - available,
        numberMisscheduled: 0,
      };
    case 'deployments.apps':
      return { ...common, updatedReplicas: updated, unavailableReplicas: Math.max(0, desired - available) };
    case 'statefulsets.apps': {
      const { currentRevision, updateRevision } = owner;
      const currentReplicas =
        currentRevision === updateRevision ? updated : Math.min(replicas, countOf(owner['currentReplicas']));
      return { ...common, updatedReplicas: updated, currentReplicas, currentRevision, updateRevision };
    }
    default:
      return { ...common, fullyLabeledReplicas: replicas };
  }
}

/** The result is final. After a move, the counters and the start time continue, because a Job's cannot go back. */
function jobStatusOf(job: Job, reported: Readonly<Status> | undefined): Status {
  const before = job.status ?? {};
  if (finishOf(job)) return { ...before };
  if (!reported) return { ...before, ...(before.active && { active: undefined, ready: 0 }) };
  const { uncountedTerminatedPods: _, ...status } = reported;
  const isResumed = conditionOf(before.conditions, 'Suspended')?.status === 'True' || job.spec.suspend;
  const startTime = isResumed ? status['startTime'] : (before.startTime ?? status['startTime']);
  const highest = (field: 'succeeded' | 'failed') => Math.max(before[field] ?? 0, countOf(status[field]));
  return { ...status, startTime, succeeded: highest('succeeded'), failed: highest('failed') };
}

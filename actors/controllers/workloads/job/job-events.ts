/** Computes a Job's events. Pure. */
import type { Job } from '../../../../schemas/meta/object.js';
import type { EventText } from '../pod-event-messages.js';
import type { WorkloadObservation } from '../workload.js';
import type { JobTally } from './job-count.js';
import type { JobPod } from './job-pod.js';
import { isSuspended, type Outlook } from './job-status.js';

const DISRUPTED = 'DisruptionTarget=True';
/** Contains no pod name, so that repeats are aggregated and `kubectl describe` shows their count. */
const DISRUPTION_COUNTED =
  'A pod was evicted or lost its node, which counts as a failure. A podFailurePolicy can ignore pods with the DisruptionTarget condition';

const normal = (reason: string, message: string): EventText => ({ type: 'Normal', reason, message });
const warning = (reason: string, message: string): EventText => ({ type: 'Warning', reason, message });

export interface JobProgress extends Outlook {
  /** The status already records the Job's result. */
  readonly isRecorded: boolean;
}

export function eventsOf(
  seen: WorkloadObservation<Job, JobPod>,
  course: JobProgress,
  tally: JobTally,
): readonly EventText[] {
  const { owner } = seen;
  const { result, isSettled } = course;
  if (isSettled) return finalEvents(owner, course);
  const disruptions = disruptionsIn(seen, tally);
  if (result) return [...disruptions, ...(course.isRecorded ? [] : lastErrorEvents(seen, result.reason))];
  const isWanted = owner.spec.suspend ?? false;
  if (owner.metadata.deletionTimestamp !== undefined || isWanted === isSuspended(owner.status)) return disruptions;
  return [...disruptions, isWanted ? normal('Suspended', 'Job suspended') : normal('Resumed', 'Job resumed')];
}

function finalEvents({ spec }: Job, { result, outcomes }: JobProgress): readonly EventText[] {
  if (!result) return [];
  if (!result.isSuccess) return [warning(result.reason, result.message)];
  const tooMany = warning('TooManySucceededPods', 'Too many succeeded pods running after completion count reached');
  const isTooMany = outcomes.succeeded > (spec.completions ?? Number.POSITIVE_INFINITY);
  return [...(isTooMany ? [tooMany] : []), normal('Completed', 'Job completed')];
}

/** Warns when a disruption counts as a failure. Users do not expect a drain to use up the backoff limit. */
function disruptionsIn(
  { owner: { spec, status }, pods }: WorkloadObservation<Job, JobPod>,
  { uncounted }: JobTally,
): readonly EventText[] {
  if (spec.podFailurePolicy) return [];
  const before = new Set(status?.uncountedTerminatedPods?.failed);
  const fresh = new Set(uncounted.failed.filter((uid) => !before.has(uid)));
  return pods
    .filter(({ uid, conditions }) => fresh.has(uid) && conditions.includes(DISRUPTED))
    .map(() => warning('DisruptionCounted', DISRUPTION_COUNTED));
}

/** Reports the last container error of an OnFailure Job at its backoff limit, as the pod and its logs are deleted. */
function lastErrorEvents(
  { owner: { spec }, pods }: WorkloadObservation<Job, JobPod>,
  reason: string,
): readonly EventText[] {
  if (reason !== 'BackoffLimitExceeded' || spec.template.spec?.restartPolicy !== 'OnFailure') return [];
  const failing = pods.find(({ lastError }) => lastError !== undefined);
  return failing ? [warning('ContainerFailed', `Pod ${failing.name}: ${failing.lastError}`)] : [];
}

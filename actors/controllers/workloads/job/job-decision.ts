/** Decides a Job's next actions. Pure. */
import type { Job } from '../../../../schemas/meta/object.js';
import { isActive, isFinished } from '../../pod-view.js';
import { type Plan, type WorkloadObservation, soonest } from '../workload.js';
import type { JobObservation } from './job-backoff.js';
import { tallyJob, type Closing, outcomesOf } from './job-count.js';
import { deadlineMs, decideJobResult, recordedJobResult } from './job-result.js';
import { type JobProgress, eventsOf } from './job-events.js';
import { type JobPod, trackedAgain, untracked } from './job-pod.js';
import { lastFailuresOf, remainingActivePods, type Sizing, sizingOf } from './job-size.js';
import { jobStatus } from './job-status.js';

const NOTHING: Sizing = { create: [], remove: [] };

export function decideJob(seen: JobObservation): Plan<Job> {
  const { owner, pods, nowMs } = seen;
  const { outcomes, result, isRecorded, isClosed, closing, sizing } = prospectOf(seen);
  const tally = tallyJob(seen, closing);
  // Surplus pods must not count as failed, so their finalizer is removed before they are deleted.
  const released = new Set([...tally.done, ...sizing.remove.filter(({ isTracked }) => isTracked)]);
  const isSettled = result !== undefined && isSettledBy(seen, closing, released);
  const events = eventsOf(seen, { outcomes, result, isRecorded, isSettled }, tally);
  return {
    steps: [
      { write: [...released].map(untracked) },
      { remove: isRecorded ? remainingActivePods(pods) : sizing.remove },
      { write: isClosed ? [] : untrackedActivePods(pods, sizing.remove).map(trackedAgain) },
      { create: sizing.create },
      ...events.map((event) => ({ event })),
    ],
    status(failure) {
      const outlook = { outcomes, result, isSettled: isSettled && !failure };
      return jobStatus(seen, outlook, failure ? tally : tallyJob(seen, closing, released));
    },
    requeueAtMs: soonest([deadlineMs(owner, nowMs), sizing.requeueAtMs]),
  };
}

/**
 * Returns active pods whose finalizer a crashed controller removed without deleting them. They are needed again, and
 * would not be counted without it.
 */
const untrackedActivePods = (pods: readonly JobPod[], remove: readonly JobPod[]) =>
  pods.filter((pod) => isActive(pod) && !pod.isTracked && !remove.includes(pod));

interface Prospect extends Omit<JobProgress, 'isSettled'> {
  /** The Job is finishing or being deleted, so no pods are created or retained for it. */
  readonly isClosed: boolean;
  readonly closing: Closing;
  readonly sizing: Sizing;
}

function prospectOf(seen: JobObservation): Prospect {
  const { owner } = seen;
  const outcomes = outcomesOf(seen);
  // The result is recorded before any pod is deleted because of it. The remaining pods may not reproduce it.
  const recorded = recordedJobResult(owner);
  const result = recorded ?? decideJobResult(seen, outcomes);
  const isRecorded = recorded !== undefined;
  const isGoing = owner.metadata.deletionTimestamp !== undefined;
  const isClosed = result !== undefined || isGoing;
  const lastFailures = isClosed ? new Map<number, JobPod>() : lastFailuresOf(seen, outcomes);
  const retained = new Set(lastFailures.values());
  const closing = { isFailed: result?.isSuccess === false, isFinished: isRecorded || isGoing, retained };
  const sizing = isClosed ? NOTHING : sizingOf(seen, outcomes, lastFailures);
  return { outcomes, result, isRecorded, isClosed, closing, sizing };
}

/** Whether all pods have finished and been counted. */
function isSettledBy(seen: WorkloadObservation<Job, JobPod>, closing: Closing, released: ReadonlySet<JobPod>): boolean {
  const { succeeded, failed } = tallyJob(seen, closing, released).uncounted;
  const isDone = (pod: JobPod) => isFinished(pod) && (!pod.isTracked || released.has(pod));
  return succeeded.length + failed.length === 0 && seen.pods.every(isDone);
}

/** Checks that Jobs and CronJobs have converged to their desired state. */
import { controllerOf, type CronJob, type Job, type KubeObject, type Pod } from '../../schemas/meta/object.js';
import { isOver } from './job-audit.js';
import { isFinishedPod } from './pod-room.js';

type All = (type: string) => readonly KubeObject[];

const ownedBy = (all: All, type: string, { metadata }: KubeObject) =>
  all(type).filter((object) => controllerOf(object)?.uid === metadata.uid);

const nameOf = ({ kind, metadata }: KubeObject) => `${kind} ${metadata.namespace}/${metadata.name}`;

/**
 * When the Job's TTL expires, according to its own status. If a host's clock was ahead, that may be far in the future,
 * as in Kubernetes.
 */
function expiryMs({ spec, status }: Job): number {
  const end = status?.conditions?.find(
    ({ type, status: is }) => is === 'True' && ['Complete', 'Failed'].includes(type),
  );
  return Date.parse(end?.lastTransitionTime ?? '') + (spec.ttlSecondsAfterFinished ?? Number.POSITIVE_INFINITY) * 1_000;
}

export function* jobProblems(all: All, nowMs: number): Iterable<string> {
  for (const job of all('jobs.batch') as readonly Job[]) {
    const living = (ownedBy(all, 'pods', job) as Pod[]).filter((pod) => !isFinishedPod(pod));
    if (isOver(job)) {
      if (living.length > 0) yield `${nameOf(job)} has ended, and ${living[0]!.metadata.name} runs`;
      if (expiryMs(job) <= nowMs) yield `${nameOf(job)} outlives its TTL`;
    } else if (!living.some(mayLast)) yield `${nameOf(job)} has not ended`;
  }
  for (const cronJob of all('cronjobs.batch') as readonly CronJob[]) {
    const jobs = ownedBy(all, 'jobs.batch', cronJob) as Job[];
    const active = jobs.flatMap((job) => (isOver(job) ? [] : [job.metadata.uid]));
    const said = (cronJob.status?.active ?? []).map(({ uid = '' }) => uid);
    if (said.toSorted().join() !== active.toSorted().join())
      yield `${nameOf(cronJob)} says that ${said.length} Jobs are active, and ${active.length} are`;
    const kept = jobs.filter(({ status }) => status?.conditions?.some(({ type }) => type === 'Complete')).length;
    if (kept > (cronJob.spec.successfulJobsHistoryLimit ?? 3)) yield `${nameOf(cronJob)} keeps ${kept} Jobs`;
  }
}

/** Whether the pod is unscheduled or was configured to run for a long time. */
const mayLast = ({ metadata, spec }: Pod): boolean =>
  !spec.nodeName || metadata.annotations?.['simulated.troupe.dev/exit-after'] === '70s';

/** Writes the status of a Job or CronJob that runs in several members. */
import { countOf } from '../../../health/replica-counts.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { PlacementProblem } from '../../../schemas/federation/placement.js';
import { REPLICAS_AVAILABLE, shortfallReasons } from '../../../schemas/federation/federation-report.js';
import { conditionOf, setCondition } from '../../../schemas/meta/conditions.js';
import type { Condition, Job, KubeObject } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';
import { hasFinished } from './allocation/place-whole.js';
import { batchFailures } from './batch-failures.js';
import type { Member } from './members.js';
import { deliveryProblems, isAcceptedBy, type ObjectResult, type ObjectState, retryNoteOf } from './object-plan.js';
import { listNames, problemOf } from './problems.js';
import { cronJobStatusOf, jobStatusOf } from './sites/batch-status.js';
import { conditionIn } from './status/member-progress.js';
import { writeStatus } from './status/write-status.js';

/** Such a Job must not finish before an unreachable member has run it, because that member would never get it. */
const isDeletedWhenFinished = ({ metadata: { annotations = {} }, spec }: KubeObject): boolean =>
  spec.ttlSecondsAfterFinished !== undefined ||
  annotations['helm.sh/hook-delete-policy']?.includes('hook-succeeded') === true ||
  annotations['argocd.argoproj.io/hook-delete-policy']?.includes('HookSucceeded') === true;

/** A member's status is untrusted. */
function checkedStatus(status: Readonly<Record<string, unknown>> = {}): Record<string, unknown> {
  const counts = ['active', 'ready', 'succeeded', 'failed'].map((field) => [field, countOf(status[field])]);
  return { ...status, ...Object.fromEntries(counts), conditions: [status['conditions']].flat().filter(isJsonObject) };
}

/** Enough for the oldest runs, which show whether a run that has not succeeded is still going on. */
const ACTIVE_JOBS_MAX = 32;

/** A scheduled run has the same name in all members, and is listed once. */
function withActiveJobs(status: object, statuses: readonly Readonly<Record<string, unknown>>[]): object {
  const references = statuses.flatMap(({ active }) => (Array.isArray(active) ? active.filter(isJsonObject) : []));
  const names = [...new Set(references.map(({ name }) => String(name)))].sort().slice(0, ACTIVE_JOBS_MAX);
  const active = names.map((name) => ({ apiVersion: 'batch/v1', kind: 'Job', name }));
  return active.length > 0 ? { ...status, active } : status;
}

type JobStatus = NonNullable<Job['status']>;

const hasStarted = ({ ready, succeeded, failed }: JobStatus): boolean => Boolean(ready || succeeded || failed);

/** The totals would hide these members, in which no pod has started, behind the others. */
function withUnstarted(job: Job, status: JobStatus, names: readonly string[], nowMs: number): object {
  if (names.length === 0 || !hasStarted(status) || status.conditions) return status;
  const message = `no pod of the Job has become ready in ${listNames(names)}`;
  const condition: Condition = { type: REPLICAS_AVAILABLE, status: 'False', reason: shortfallReasons.some, message };
  const before = conditionOf<Condition>(job['status']?.conditions as Condition[] | undefined, REPLICAS_AVAILABLE);
  return { ...status, conditions: setCondition(before && [before], condition, formatTime(nowMs)) };
}

export async function reportDuplicatedBatch(
  state: ObjectState,
  members: readonly Member[],
  client: ResourceClient,
  nowMs: number,
): Promise<ObjectResult> {
  const [{ type, kind, object }, { works }] = [state.source, state];
  const isJob = type === 'jobs.batch';
  const statusIn = ({ name }: Member) => works.get(name)?.object?.status;
  const has = (member: Member, result: string) => conditionIn(statusIn(member), result)?.status === 'True';
  const isFinished = (member: Member) => has(member, 'Complete') || has(member, 'Failed');
  const awaitsAll = isJob && isDeletedWhenFinished(object);
  const counted = members.filter(
    (member) => member.isActive || (!member.isFenced && (awaitsAll || isFinished(member))),
  );
  const statuses = counted.map((member) => checkedStatus(statusIn(member)));
  const namesOf = (holds: (member: Member) => boolean) => counted.filter(holds).map(({ name }) => name);
  const unstarted = namesOf((member) => member.isActive && !hasStarted(checkedStatus(statusIn(member))));
  const status = isJob
    ? withUnstarted(object as Job, jobStatusOf(object as Job, statuses), unstarted, nowMs)
    : withActiveJobs(
        cronJobStatusOf(object, statuses),
        counted.map((member) => statusIn(member) ?? {}),
      );
  const problems: PlacementProblem[] = [
    ...deliveryProblems(
      state,
      members.filter((member) => !member.isFenced && !isFinished(member)),
    ),
    ...batchFailures(state, counted),
    ...problemOf(
      'WaitingForMembers',
      namesOf((member) => !member.isActive && !isFinished(member)),
      (names) => `the Job is deleted when it finishes, so it waits for ${names}; deselect or fence a member to skip it`,
    ),
    ...(await writeStatus(client, kind, object, { ...object, status })),
  ];
  if (counted.length === 0) return { problems, progress: 'no member is reachable' };
  // The Job's own status is final, so only the Placement can report a member that runs it later.
  const isLate = hasFinished(state.source, undefined);
  const behind = namesOf((member) => !isFinished(member) && (isLate || !works.get(member.name)?.isApplied));
  const note = retryNoteOf(behind.flatMap((name) => works.get(name) ?? []));
  const unfinished = counted.filter((member) => !isFinished(member));
  const isAccepted = unfinished.length === 0 || isAcceptedBy(state, unfinished);
  return { problems, progress: behind.length > 0 ? `waiting for ${listNames(behind)}${note}` : undefined, isAccepted };
}

/** Finds the members or sites in which a Job, or the last run of a CronJob, has failed. Pure. */
import { assessJob, hasLastRunFailed } from '../../../health/job-health.js';
import type { PlacementProblem } from '../../../schemas/federation/placement.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';
import type { Member } from './members.js';
import type { ObjectState } from './object-plan.js';
import { problemOf } from './problems.js';

type Status = Readonly<Record<string, unknown>>;

/** `members` are those whose status counts. */
export function batchFailures(
  { source, works }: ObjectState,
  members: readonly Member[],
  areSites = false,
): PlacementProblem[] {
  const namesWhere = (hasFailed: (status: Status) => boolean): string[] =>
    members.map(({ name }) => name).filter((name) => hasFailed(works.get(name)?.object?.status ?? {}));
  if (source.type === 'jobs.batch') {
    // A member's status is untrusted.
    const hasJobFailed = ({ conditions }: Status): boolean =>
      assessJob({ ...source.object, status: { conditions: [conditions].flat().filter(isJsonObject) } }).rollout ===
      'failed';
    return problemOf('JobFailed', namesWhere(hasJobFailed), (names) => `the Job failed in ${names}`);
  }
  const failed = namesWhere(hasLastRunFailed);
  // A run that failed in all members shows in the CronJob's own status.
  if (!areSites && failed.length === members.length) return [];
  return problemOf('JobFailed', failed, (names) => `its last run failed in ${names}`);
}

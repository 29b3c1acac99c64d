/** Mutations of the Job and CronJob rules. The cluster simulation must detect each. */
import type { Mutation } from './mutations.js';

const JOB = 'actors/controllers/workloads/job/';
const CRON_JOB = 'actors/controllers/workloads/cron-job/';

export const jobMutations: readonly Mutation[] = [
  {
    name: 'a Job releases a finished pod before recording its result',
    module: `${JOB}job-count.js`,
    find: "const end = listed.has(pod.uid) ? 'none' :",
    replace: "const end = isFinished(pod) ? 'none' :",
  },
  {
    name: 'a Job forgets its uncounted terminated pods',
    module: `${JOB}job-count.js`,
    find: 'const { succeeded = [], failed = [] } = status?.uncountedTerminatedPods ?? {};',
    replace: 'const [succeeded, failed] = [[], []];',
  },
  {
    name: 'a Job reuses completed indexes',
    module: `${JOB}job-size.js`,
    find: '(completed ?? none)',
    replace: 'none',
  },
  {
    name: 'a Job ignores podReplacementPolicy Failed',
    module: `${JOB}job-size.js`,
    find: 'wanted - active.length - terminating.length',
    replace: 'wanted - active.length',
  },
  {
    name: 'the Jobs of a CronJob get random names',
    module: `${CRON_JOB}scheduled-job.js`,
    find: 'name: nameAt(cronJob, scheduledMs),',
    replace: 'name: `${nameAt(cronJob, scheduledMs)}-${Math.floor(Math.random() * 1e6)}`,',
  },
  {
    name: 'a CronJob ignores concurrencyPolicy Forbid',
    module: `${CRON_JOB}cron-decision.js`,
    find: "concurrencyPolicy === 'Forbid' &&",
    replace: 'false &&',
  },
  {
    name: 'a CronJob ignores concurrencyPolicy Replace',
    module: `${CRON_JOB}cron-decision.js`,
    find: "concurrencyPolicy !== 'Replace'",
    replace: 'true',
  },
  {
    name: 'a CronJob skips a run that is late',
    module: `${CRON_JOB}due-time.js`,
    find: 'const dueMs = schedule.latest(fromMs, seen.nowMs, timeZone);',
    replace: 'const dueMs = schedule.latest(Math.max(fromMs, seen.nowMs - 1_000), seen.nowMs, timeZone);',
  },
];

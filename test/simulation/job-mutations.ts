/** Mutations of the Job and CronJob rules. The cluster simulation must detect each. */
import type { Mutation } from './mutations.js';

const JOB = 'actors/controllers/workloads/job/';
const CRON_JOB = 'actors/controllers/workloads/cron-job/';

export const jobMutations: readonly Mutation[] = [
  {
    name: "a Job's pod is let go before its end is noted",
    module: `${JOB}job-count.js`,
    find: "const end = listed.has(pod.uid) ? 'none' :",
    replace: "const end = isFinished(pod) ? 'none' :",
  },
  {
    name: 'ends that are noted and not counted yet are forgotten',
    module: `${JOB}job-count.js`,
    find: 'const { succeeded = [], failed = [] } = status?.uncountedTerminatedPods ?? {};',
    replace: 'const [succeeded, failed] = [[], []];',
  },
  {
    name: 'an index is free again as soon as its pod has ended, whatever came of it',
    module: `${JOB}job-size.js`,
    find: '(completed ?? none)',
    replace: 'none',
  },
  {
    name: 'pods that are to fail first are replaced at once',
    module: `${JOB}job-size.js`,
    find: 'wanted - active.length - terminating.length',
    replace: 'wanted - active.length',
  },
  {
    name: 'the name of a run has a random part',
    module: `${CRON_JOB}scheduled-job.js`,
    find: 'name: nameAt(cronJob, scheduledMs),',
    replace: 'name: `${nameAt(cronJob, scheduledMs)}-${Math.floor(Math.random() * 1e6)}`,',
  },
  {
    name: 'a CronJob that forbids it runs beside its last run',
    module: `${CRON_JOB}cron-decision.js`,
    find: "concurrencyPolicy === 'Forbid' &&",
    replace: 'false &&',
  },
  {
    name: 'a CronJob that replaces its last run leaves it',
    module: `${CRON_JOB}cron-decision.js`,
    find: "concurrencyPolicy !== 'Replace'",
    replace: 'true',
  },
  {
    name: 'a run is missed when its time has passed',
    module: `${CRON_JOB}due-time.js`,
    find: 'const dueMs = schedule.latest(fromMs, seen.nowMs, timeZone);',
    replace: 'const dueMs = schedule.latest(Math.max(fromMs, seen.nowMs - 1_000), seen.nowMs, timeZone);',
  },
];

/** Assesses a workload of any kind. Pure. */
import type { KubeObject } from '../schemas/meta/object.js';
import type { Assessment } from './assessment.js';
import { assessCronJob, assessJob } from './job-health.js';
import { countOf, replicaCountsOf } from './replica-counts.js';
import { assessWorkload } from './workload-health.js';

/** For the kinds of `assessWorkload`, Jobs and CronJobs. */
export function assess(workload: KubeObject): Assessment {
  if (workload.kind === 'Job') return assessJob(workload);
  return workload.kind === 'CronJob' ? assessCronJob(workload) : assessWorkload(workload);
}

/** Whether the last status has a pod that works, of whichever version. Such a workload is worth going back to. */
export function hasWorkingPods(workload: KubeObject | undefined): boolean {
  if (!workload) return false;
  return (workload.kind === 'Job' ? countOf(workload['status']?.ready) : replicaCountsOf(workload).available) > 0;
}

/** Jobs: https://kubernetes.io/docs/concepts/workloads/controllers/job/. */
import { batchingDelayMs } from '../../batching-delay.js';
import type { Job } from '../../../../schemas/meta/object.js';
import type { Workload } from '../workload.js';
import { workloadsView } from '../workload-view.js';
import { type JobObservation, openOutcomeHistory } from './job-backoff.js';
import { isCountingOutcomes } from './job-count.js';
import { decideJob } from './job-decision.js';
import { finishOf } from './job-finish.js';
import { type JobPod, jobPodsView, TRACKING } from './job-pod.js';

export const jobsView = workloadsView<Job>('jobs.batch', 'Job');

/** This controller's name in `spec.managedBy`. */
const MANAGER = 'kubernetes.io/job-controller';

/** Whether an external controller manages the Job. */
export const isExternallyManaged = ({ spec }: Job): boolean => (spec.managedBy ?? MANAGER) !== MANAGER;

export const jobWorkload: Workload<Job, Pick<JobObservation, 'past'>, JobPod> = {
  name: 'job-controller',
  owners: jobsView,
  pods: jobPodsView,
  batchingDelayMs,
  isCountingOutcomes,
  finalizer: TRACKING,
  isIgnored: (job) => isExternallyManaged(job) || finishOf(job) !== undefined,
  isUntouched: ({ status }) => status?.uncountedTerminatedPods === undefined && status?.conditions === undefined,
  open: openOutcomeHistory,
  decide: decideJob,
};

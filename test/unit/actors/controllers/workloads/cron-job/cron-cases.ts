/** Builds CronJobs and their Jobs from short descriptions. */
import type { CronJob, Job } from '../../../../../../schemas/meta/object.js';
import { cronJob } from '../../../../../../schemas/kinds/batch/cron-job.js';

/** Returns a timestamp on the day that all test cases use. */
export const at = (time: string): string => `2026-03-02T${time.length === 5 ? `${time}:00` : time}Z`;

export function aCronJob(spec: object = {}, status: object = {}, metadata: object = {}): CronJob {
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'x' }] } };
  const object = {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: {
      name: 'tidy',
      namespace: 'default',
      uid: 'u',
      resourceVersion: '1',
      creationTimestamp: at('00:00'),
      ...metadata,
    },
    spec: { schedule: '0 * * * *', jobTemplate: { spec: { template } }, ...spec },
    status,
  };
  cronJob.applyDefaults(object);
  return object as unknown as CronJob;
}

export const jobName = (time: string): string => `tidy-${Date.parse(at(time)) / 60_000}`;

/**
 * Parses a Job such as `03:00 Complete`: its scheduled time and its state (`running`, `Complete`, `Failed`, or `ending`
 * for terminating). `by-hand running` is a Job that a user created.
 */
export function aJob(text: string): Job {
  const [time = '', state = ''] = text.split(' ');
  const isOwn = time.includes(':');
  const name = isOwn ? jobName(time) : time;
  const isOver = state === 'Complete' || state === 'Failed';
  const endedAt = isOwn ? at(`${time}:30`) : at('00:30');
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name,
      namespace: 'default',
      uid: `uid-${name}`,
      resourceVersion: '7',
      creationTimestamp: at('00:00'),
      ...(isOwn && { annotations: { 'batch.kubernetes.io/cronjob-scheduled-timestamp': at(time) } }),
      ...(state === 'ending' && { deletionTimestamp: at('00:00') }),
      ownerReferences: [{ apiVersion: 'batch/v1', kind: 'CronJob', name: 'tidy', uid: 'u', controller: true }],
    },
    spec: { template: {} },
    status: {
      startTime: isOwn ? at(time) : at('00:00'),
      ...(state === 'Complete' && { completionTime: endedAt }),
      ...(isOver && { conditions: [{ type: state, status: 'True', lastTransitionTime: endedAt }] }),
    },
  };
}

/** Returns the entry of a Job in `status.active`. */
export function reference(time: string): object {
  const name = time.includes(':') ? jobName(time) : time;
  return { apiVersion: 'batch/v1', kind: 'Job', name, namespace: 'default', uid: `uid-${name}`, resourceVersion: '7' };
}

/** Fixtures for decision tables: builds Jobs, and their pods from short descriptions. */
import { type JobPod, jobPodsView } from '../../../../../../actors/controllers/workloads/job/job-pod.js';
import { job } from '../../../../../../schemas/kinds/batch/job.js';
import type { Job } from '../../../../../../schemas/meta/object.js';
import { aPod, controlledBy } from '../workload-cases.js';

export function aJob(spec: object = {}, status?: object, metadata: object = {}): Job {
  const object = {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'sum', namespace: 'default', uid: 'u', resourceVersion: '1', generation: 1, ...metadata },
    spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'x' }] } }, ...spec },
    ...(status && { status }),
  };
  job.applyDefaults(object as never);
  return object as unknown as Job;
}

/**
 * Parses a pod such as `p1 Succeeded` or `p2 3 Failed` (completion index 3). `counted` means that it has no tracking
 * finalizer. Other options are `exit=42`, `fails=1`, `restarts=2`, `evicted` and `stack` (it belongs to a stack).
 */
export function aJobPod(text: string): JobPod {
  const [name = '', ...words] = text.split(' ');
  const valueOf = (what: string) => words.find((word) => word.startsWith(`${what}=`))?.split('=')[1];
  const index = words.find((word) => /^\d+$/.test(word));
  const pod = aPod(name, words, {
    metadata: {
      ...controlledBy('Job'),
      ...(words.includes('stack') && { labels: { 'stack.troupe.dev/name': 'shop' } }),
      annotations: {
        ...(index && { 'batch.kubernetes.io/job-completion-index': index }),
        ...(valueOf('fails') && { 'batch.kubernetes.io/job-index-failure-count': valueOf('fails') }),
      },
      finalizers: words.includes('counted') ? [] : ['batch.kubernetes.io/job-tracking'],
    },
  });
  const exitCode = Number(valueOf('exit') ?? 0);
  const terminated = { exitCode, finishedAt: valueOf('at') ?? '2026-01-01T00:30:00Z' };
  const isOver = words.includes('Failed') || words.includes('Succeeded');
  const restartCount = Number(valueOf('restarts') ?? 0);
  const container = {
    name: 'c',
    restartCount,
    ...(isOver ? { state: { terminated } } : { lastState: { terminated } }),
  };
  const evicted = words.includes('evicted') ? [{ type: 'DisruptionTarget', status: 'True' }] : [];
  const status = {
    ...pod.status,
    containerStatuses: [container],
    conditions: [...pod.status!.conditions!, ...evicted],
  };
  return jobPodsView.project({ ...pod, status } as never, `default/${name}`) as JobPod;
}

import test from 'ava';
import { JobOrphansController } from '../../../../../../actors/controllers/workloads/job/job-orphans-controller.js';
import { jobWorkload } from '../../../../../../actors/controllers/workloads/job/job-workload.js';
import { WorkloadController } from '../../../../../../actors/controllers/workloads/workload-controller.js';
import type { Controller } from '../../../../../../runtime/reconcile/controller.js';
import { formatTime } from '../../../../../../schemas/meta/time.js';
import { Stage } from '../../../../../harness/stage/controller-fakes.js';
import { aPod } from '../workload-cases.js';
import { aJob } from './job-cases.js';

const labels = { 'job-name': 'sum' };
const owner = { apiVersion: 'batch/v1', kind: 'Job', name: 'sum', uid: 'u', controller: true };
const finalizers = ['batch.kubernetes.io/job-tracking'];
const complete = { conditions: [{ type: 'Complete', status: 'True' }] };
const ownPod = (word: string, name = 'own') =>
  aPod(name, [word], { metadata: { labels, finalizers, ownerReferences: [owner] } });

/** Returns the writes of the first reconcile of a Job that has one succeeded pod and matches one orphan pod. */
async function writesOf(controller: Controller, spec: object, status?: object): Promise<readonly string[]> {
  const stage = new Stage();
  stage.store.put('jobs.batch', aJob({ selector: { matchLabels: labels }, ...spec }, status));
  stage.store.put('pods', ownPod('Succeeded'));
  stage.store.put('pods', aPod('stray', ['ready'], { metadata: { labels } }));
  await stage.start(controller);
  const keys = [...stage.queue];
  for (const key of keys) await controller.reconcile(key, stage.client as never);
  return stage.client.calls;
}

for (const [what, spec, status] of [
  ['that another controller manages', { managedBy: 'example.org/jobs' }, undefined],
  ['that is finished', {}, complete],
] as const) {
  test(`a Job ${what} is left alone: no pod is adopted, created or released`, async (t) =>
    t.deepEqual(await writesOf(new WorkloadController(jobWorkload), spec, status), []));
}

test('an active Job adopts orphan pods that match its selector', async (t) =>
  t.true((await writesOf(new WorkloadController(jobWorkload), {})).includes('patch pods default/stray')));

test('pods of a finished Job lose the tracking finalizer, unless another controller manages the Job', async (t) => {
  const released = ['patch pods default/own'];
  t.deepEqual(await writesOf(new JobOrphansController(), {}), []);
  t.deepEqual(await writesOf(new JobOrphansController(), {}, complete), released);
  t.deepEqual(await writesOf(new JobOrphansController(), { managedBy: 'example.org/jobs' }, complete), []);
});

test('a surplus pod that succeeds just before it is deleted is kept until it is counted', async (t) => {
  const stage = new Stage();
  stage.store.put('jobs.batch', aJob({ selector: { matchLabels: labels }, parallelism: 0 }));
  stage.store.put('pods', ownPod('ready'));
  const controller = new WorkloadController(jobWorkload);
  await stage.start(controller);
  stage.client.refuse = (call) => {
    if (call === 'patch') stage.store.put('pods', ownPod('Succeeded'));
  };
  await t.throwsAsync(controller.reconcile('default/sum', stage.client as never), { name: 'ConflictError' });
  t.deepEqual(stage.get('pods', 'default', 'own').metadata.finalizers, finalizers);
  t.false(stage.client.calls.includes('delete pods default/own'));
});

test('a finish time from a node whose clock is ahead does not extend the backoff', async (t) => {
  const stage = new Stage();
  stage.store.put('jobs.batch', aJob({ selector: { matchLabels: labels } }, { failed: 1 }));
  const { metadata, status, ...pod } = ownPod('Failed');
  const finishedAt = formatTime(stage.clock.now() + 600_000);
  const containerStatuses = [{ name: 'c', state: { terminated: { exitCode: 1, finishedAt } } }];
  const counted = { ...metadata, finalizers: [] };
  stage.store.put('pods', { ...pod, metadata: counted, status: { ...status, containerStatuses } } as never);
  const controller = new WorkloadController(jobWorkload);
  await stage.start(controller);
  await stage.run(controller);
  await stage.clock.advance(4_000);
  t.deepEqual(await controller.reconcile('default/sum', stage.client as never), { kind: 'again', afterMs: 6_000 });
});

test('pod changes of a large Job are batched, and a spec change is reconciled at once', async (t) => {
  const stage = new Stage();
  const job = aJob({ selector: { matchLabels: labels }, completions: 30, parallelism: 30 });
  stage.store.put('jobs.batch', job);
  for (let i = 0; i < 30; i++) stage.store.put('pods', ownPod('ready', `p-${i}`));
  const controller = new WorkloadController(jobWorkload);
  await stage.start(controller);
  await stage.run(controller);
  stage.later.clear();
  stage.store.put('pods', ownPod('Succeeded', 'p-7'));
  t.deepEqual([stage.queue.size, [...stage.later]], [0, ['default/sum']]);
  const stored = stage.get('jobs.batch', 'default', 'sum');
  stage.store.put('jobs.batch', { ...stored, metadata: { ...stored.metadata, generation: 2 } });
  t.is(stage.queue.size, 1);
});

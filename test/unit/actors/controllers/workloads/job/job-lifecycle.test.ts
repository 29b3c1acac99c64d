/** Runs Jobs from start to finish and checks what the Kubernetes conformance tests require. */
import test from 'ava';
import { conditionOf } from '../../../../../../schemas/meta/conditions.js';
import { type ExitCodes, JobStage } from './job-stage.js';

const succeed: ExitCodes = () => 0;
const fail: ExitCodes = () => 1;
const failOnce: ExitCodes = (_, before) => (before === 0 ? 1 : 0);
const failOdd: ExitCodes = (index) => index % 2;
const runOn: ExitCodes = () => undefined;
const succeedFirst: ExitCodes = (index) => (index === 0 ? 0 : undefined);

const indexed = { completionMode: 'Indexed', completions: 4, parallelism: 2 };
const onExitCodes = { operator: 'In', values: [1] };
const onPodConditions = [{ type: 'DisruptionTarget', status: 'True' }];

interface Life {
  readonly title: string;
  readonly spec: object;
  readonly pod?: object;
  readonly ends: ExitCodes;
  /** The expected condition reason and status fields. */
  readonly gives: readonly [reason: string, status: object];
}

const lives: readonly Life[] = [
  {
    title: 'an exit code that matches a FailJob rule fails the Job on its first pod',
    spec: { completions: 4, parallelism: 1, podFailurePolicy: { rules: [{ action: 'FailJob', onExitCodes }] } },
    ends: failOnce,
    gives: ['PodFailurePolicy', { failed: 1 }],
  },
  {
    title: 'each index completes once',
    spec: indexed,
    ends: succeed,
    gives: ['CompletionsReached', { succeeded: 4, completedIndexes: '0-3' }],
  },
  {
    title: 'a success policy is met when all indexes have succeeded',
    spec: { ...indexed, completions: 2, successPolicy: { rules: [{ succeededCount: 2 }] } },
    ends: succeed,
    gives: ['SuccessPolicy', { succeeded: 2, completedIndexes: '0,1' }],
  },
  {
    title: 'succeededIndexes completes the Job, and pods that still run do not count as failed',
    spec: { ...indexed, completions: 5, successPolicy: { rules: [{ succeededIndexes: '0' }] } },
    ends: succeedFirst,
    gives: ['SuccessPolicy', { succeeded: 1, completedIndexes: '0' }],
  },
  {
    title: 'succeededCount completes the Job, and pods that still run do not count as failed',
    spec: { ...indexed, completions: 5, successPolicy: { rules: [{ succeededCount: 1 }] } },
    ends: succeedFirst,
    gives: ['SuccessPolicy', { succeeded: 1, completedIndexes: '0' }],
  },
  {
    title: 'with backoffLimitPerIndex, all indexes run however many fail',
    spec: { ...indexed, backoffLimitPerIndex: 1 },
    ends: failOdd,
    gives: ['FailedIndexes', { failed: 4, succeeded: 2, failedIndexes: '1,3', completedIndexes: '0,2' }],
  },
  {
    title: 'exceeding maxFailedIndexes fails the Job',
    spec: { ...indexed, parallelism: 1, backoffLimitPerIndex: 0, maxFailedIndexes: 0 },
    ends: fail,
    gives: ['MaxFailedIndexesExceeded', { failed: 1, failedIndexes: '0' }],
  },
  {
    title: 'a FailIndex rule fails an index that has retries left',
    spec: {
      ...indexed,
      completions: 2,
      backoffLimitPerIndex: 1,
      podFailurePolicy: { rules: [{ action: 'FailIndex', onExitCodes }] },
    },
    ends: failOdd,
    gives: ['FailedIndexes', { failed: 1, succeeded: 1, failedIndexes: '1', completedIndexes: '0' }],
  },
  {
    title: 'with restartPolicy OnFailure, a restarted container does not count as a failed pod',
    spec: { completions: 4, parallelism: 2 },
    pod: { restartPolicy: 'OnFailure' },
    ends: failOnce,
    gives: ['CompletionsReached', { succeeded: 4 }],
  },
];

const resultOf = ({ status }: any) =>
  ['Complete', 'Failed'].map((type) => conditionOf<any>(status.conditions, type)).find(Boolean);

for (const { title, spec, pod, ends, gives } of lives) {
  test(title, async (t) => {
    const stage = await JobStage.start(t, ends);
    await stage.create(spec, pod);
    await stage.until(async () => resultOf(await stage.job()) !== undefined);
    const job = await stage.job();
    const { startTime: _, completionTime: __, conditions: ___, ...counts } = job.status;
    const nothingLeft = { ready: 0, terminating: 0, uncountedTerminatedPods: {} };
    t.deepEqual([resultOf(job).reason, counts], [gives[0], { ...gives[1], ...nothingLeft }]);
    t.deepEqual(
      (await stage.pods()).filter(({ metadata }) => metadata.finalizers),
      [],
    );
  });
}

test('pods of an Indexed Job get their index, and ignored evictions do not count toward backoffLimit', async (t) => {
  const stage = await JobStage.start(t, runOn);
  const podFailurePolicy = { rules: [{ action: 'Ignore', onPodConditions }] };
  await stage.create({ ...indexed, completions: 3, parallelism: 3, backoffLimit: 2, podFailurePolicy });
  await stage.until(async () => (await stage.job()).status.ready === 3);
  const pods = await stage.pods();
  t.deepEqual(new Set(pods.map(({ spec }) => spec.hostname)), new Set(['sum-0', 'sum-1', 'sum-2']));
  t.regex(pods[0].metadata.name, /^sum-\d-\w{5}$/);
  const fieldPath = "metadata.labels['batch.kubernetes.io/job-completion-index']";
  t.like(pods[0].spec.containers[0].env, [{ name: 'JOB_COMPLETION_INDEX', valueFrom: { fieldRef: { fieldPath } } }]);
  for (const { metadata } of pods) await stage.evict(metadata.name);
  const evicted = new Set(pods.map(({ metadata }) => metadata.uid));
  await stage.until(async () => !(await stage.pods()).some(({ metadata }) => evicted.has(metadata.uid)));
  stage.ends = succeed;
  await stage.until(async () => resultOf(await stage.job()) !== undefined);
  const { status } = await stage.job();
  t.like(status, { succeeded: 3, failed: undefined, completedIndexes: '0-2' });
});

test('the backoff applies after an eviction, but not after resuming a suspended Job', async (t) => {
  const stage = await JobStage.start(t, runOn);
  await stage.create({});
  const { clock } = stage.api.stage;
  const nextPod = async () => {
    const fromMs = clock.now();
    const known = new Set((await stage.pods()).map(({ metadata }) => metadata.name));
    await stage.until(async () => (await stage.pods()).some(({ metadata }) => !known.has(metadata.name)));
    return clock.now() - fromMs;
  };
  await nextPod();
  await stage.until(async () => (await stage.job()).status.ready === 1);
  await stage.patch({ spec: { suspend: true } });
  await stage.until(async () => (await stage.pods()).length === 0);
  await stage.patch({ spec: { suspend: false } });
  t.true((await nextPod()) < 1_000);
  await stage.until(async () => (await stage.job()).status.ready === 1);
  for (const { metadata } of await stage.pods()) await stage.evict(metadata.name);
  const waitedMs = await nextPod();
  t.true(waitedMs >= 9_000 && waitedMs <= 11_000, `${waitedMs} ms`);
});

test('a pod that loses its owner is adopted again, and one that loses its labels is released and replaced', async (t) => {
  const stage = await JobStage.start(t, runOn);
  await stage.create({ completions: 4, parallelism: 2 });
  const count = async (holds: (metadata: any) => boolean) =>
    (await stage.pods()).filter(({ metadata }) => holds(metadata)).length;
  const isOwned = ({ ownerReferences }: any) => ownerReferences?.[0]?.name === 'sum';
  await stage.until(async () => (await stage.job()).status.ready === 2);
  const [{ metadata }] = (await stage.pods()) as [any];
  await stage.patchPod(metadata.name, { metadata: { ownerReferences: null } });
  await stage.until(async () => (await count(isOwned)) === 2);
  await stage.patchPod(metadata.name, { metadata: { labels: null } });
  await stage.until(async () => (await count(() => true)) === 3);
  t.is(await count(isOwned), 2);
  t.is(await count(({ name, finalizers }) => name === metadata.name && !finalizers), 1);
});

test('a condition written by another client stays in the status', async (t) => {
  const stage = await JobStage.start(t, runOn);
  await stage.create({ completions: 4, parallelism: 2 });
  await stage.until(async () => (await stage.job()).status.ready === 2);
  const conditions = [{ type: 'Custom', status: 'True', lastTransitionTime: '2026-01-01T00:00:00Z' }];
  const target = '/apis/batch/v1/namespaces/default/jobs/sum/status';
  await stage.api.ok('PATCH', target, { status: { conditions } }, { 'content-type': 'application/merge-patch+json' });
  stage.ends = succeed;
  await stage.until(async () => resultOf(await stage.job()) !== undefined);
  t.deepEqual((await stage.job()).status.conditions[0], { ...conditions[0], lastProbeTime: null });
});

test('deleting a Job deletes its pods', async (t) => {
  const stage = await JobStage.start(t, runOn, 'generic-garbage-collector');
  for (const propagationPolicy of ['Background', 'Foreground']) {
    await stage.create({ completions: 4, parallelism: 2 });
    await stage.until(async () => (await stage.job()).status.ready === 2);
    await stage.api.ok('DELETE', '/apis/batch/v1/namespaces/default/jobs/sum', { propagationPolicy });
    await stage.until(async () => (await stage.pods()).length === 0);
    const { status } = await stage.api.request('GET', '/apis/batch/v1/namespaces/default/jobs/sum');
    t.is(status, 404, propagationPolicy);
  }
});

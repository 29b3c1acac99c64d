import test from 'ava';
import { decideJob } from '../../../../../../actors/controllers/workloads/job/job-decision.js';
import type { Step } from '../../../../../../actors/controllers/workloads/workload.js';
import { conditionOf } from '../../../../../../schemas/meta/conditions.js';
import { nowMs, textOf } from '../workload-cases.js';
import { aJob, aJobPod } from './job-cases.js';

const startTime = '2026-01-01T00:00:00Z';
const indexed = { completionMode: 'Indexed', completions: 4, parallelism: 2 };

function decided(spec: object, pods: readonly string[], status: object = {}, metadata: object = {}) {
  const plan = decideJob({
    owner: aJob(spec, { startTime, uncountedTerminatedPods: {}, ...status }, metadata),
    pods: pods.map(aJobPod),
    nowMs,
  });
  const after = plan.status()!;
  const reasons = (after.conditions ?? []).map(({ type, status: is, reason }) => `${type}=${is} ${reason}`);
  return { plan, after, reasons, does: `${released(plan.steps)}${textOf(plan.steps)}` };
}

/** The pods that lose their finalizer. */
function released(steps: readonly Step[] = []): string {
  const names = steps.flatMap((step) =>
    'write' in step ? step.write.flatMap((write) => ('patch' in write ? write.patch.key.slice(8) : [])) : [],
  );
  return names.length > 0 ? `release ${names.join(' ')}; ` : '';
}

const cases: readonly [what: string, spec: object, pods: readonly string[], does: string, status?: object][] = [
  ['a new Job gets its pod', {}, [], 'create '],
  ['as many pods are created as parallelism allows', { completions: 5, parallelism: 3 }, [], 'create   '],
  [
    'no more pods are created than completions remain',
    { completions: 5, parallelism: 3 },
    ['a ready'],
    'create ',
    { succeeded: 3 },
  ],
  [
    'surplus pods are released and then deleted, pending ones first',
    { parallelism: 1, completions: 2 },
    ['a ready', 'b Pending'],
    'release b; remove b',
  ],
  [
    'without completions, no pod is created after the first success',
    { parallelism: 2 },
    ['a ready', 'b Succeeded'],
    '',
  ],
  ['a success is recorded before the finalizer is removed', {}, ['a Succeeded'], ''],
  [
    'a recorded success is released and counted',
    {},
    ['a Succeeded'],
    'release a; Completed',
    { uncountedTerminatedPods: { succeeded: ['uid-a'] }, conditions: [{ type: 'SuccessCriteriaMet', status: 'True' }] },
  ],
  ['no pod is created during the backoff after a failure', {}, ['a Failed at=2026-01-01T00:59:55Z'], ''],
  ['a pod is created once the backoff has passed', {}, ['a Failed at=2026-01-01T00:59:49Z'], 'create '],
  [
    'the backoff is longer after the second failure',
    {},
    ['a Failed counted at=2026-01-01T00:59:45Z', 'b Failed counted at=2026-01-01T00:59:45Z'],
    '',
    { failed: 2 },
  ],
  [
    'a success resets the backoff',
    { completions: 3 },
    ['a Failed counted at=2026-01-01T00:59:50Z', 'b Succeeded counted at=2026-01-01T00:59:51Z'],
    'create ',
    { failed: 1, succeeded: 1 },
  ],
  [
    'suspending deletes all pods without counting them as failed',
    { suspend: true, completions: 2, parallelism: 2 },
    ['a ready', 'b ready'],
    'release a b; remove a b; Suspended',
  ],
  ['resumed', {}, [], 'create ; Resumed', { conditions: [{ type: 'Suspended', status: 'True' }] }],
  [
    'Indexed: pods are created for the lowest free indexes',
    indexed,
    ['a 1 ready'],
    'create 2',
    { completedIndexes: '0' },
  ],
  [
    'Indexed: pods with a duplicate or missing index are deleted',
    { ...indexed, parallelism: 4 },
    ['a 1 ready', 'b 1 Pending', 'c ready'],
    'release b c; remove b c',
  ],
  [
    'Indexed: pods with an out-of-range index are deleted',
    { ...indexed, completions: 2 },
    ['a 3 ready', 'b 0 ready'],
    'release a; remove a',
  ],
  [
    'with backoffLimitPerIndex, an index in backoff does not block the others',
    { ...indexed, backoffLimitPerIndex: 3 },
    ['a 0 Failed at=2026-01-01T00:59:55Z'],
    'create 1 2',
  ],
  [
    'FailureTarget is recorded before running pods are deleted',
    { backoffLimit: 0, completions: 2, parallelism: 2 },
    ['a Failed', 'b ready'],
    '',
  ],
  [
    'running pods are deleted once FailureTarget is recorded',
    { backoffLimit: 0, completions: 2, parallelism: 2 },
    ['a Failed', 'b ready'],
    'release a b; remove b',
    {
      uncountedTerminatedPods: { failed: ['uid-a', 'uid-b'] },
      conditions: [{ type: 'FailureTarget', status: 'True' }],
    },
  ],
];

for (const [what, spec, pods, does, status] of cases) {
  test(`next step: ${what}`, (t) => t.is(decided(spec, pods, status).does, does));
}

test('a released pod that is needed again gets its finalizer back, so that its result is counted', (t) => {
  const { plan } = decided({ parallelism: 2, completions: 2 }, ['a ready counted', 'b ready']);
  const writes = plan.steps!.flatMap((step) => ('write' in step ? step.write : []));
  t.deepEqual(
    writes.map((write) => 'patch' in write && [write.patch.key, write.by]),
    [['default/a', { metadata: { finalizers: ['batch.kubernetes.io/job-tracking'] } }]],
  );
});

const policy = (action: string, rule: object) => ({ podFailurePolicy: { rules: [{ action, ...rule }] } });
const exit42 = { onExitCodes: { operator: 'In', values: [42] } };
const disrupted = { onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] };

const ends: readonly [
  what: string,
  spec: object,
  pods: readonly string[],
  reason: string | undefined,
  status?: object,
][] = [
  ['one failure over backoffLimit', { backoffLimit: 0 }, ['a Failed'], 'BackoffLimitExceeded'],
  ['as many failures as backoffLimit allows', { backoffLimit: 1 }, ['a Failed'], undefined],
  [
    'container restarts count with restartPolicy OnFailure',
    { backoffLimit: 2, template: { spec: { restartPolicy: 'OnFailure', containers: [{ name: 'c', image: 'x' }] } } },
    ['a ready restarts=2'],
    'BackoffLimitExceeded',
  ],
  ['activeDeadlineSeconds has passed', { activeDeadlineSeconds: 3600 }, ['a ready'], 'DeadlineExceeded'],
  [
    'activeDeadlineSeconds does not apply while suspended',
    { activeDeadlineSeconds: 3600, suspend: true },
    [],
    undefined,
  ],
  ['an exit code that matches a FailJob rule', policy('FailJob', exit42), ['a Failed exit=42'], 'PodFailurePolicy'],
  ['an exit code that matches no rule', policy('FailJob', exit42), ['a Failed exit=1'], undefined],
  [
    'a failure that matches an Ignore rule',
    { backoffLimit: 0, ...policy('Ignore', disrupted) },
    ['a Failed evicted'],
    undefined,
  ],
  [
    'too many failed indexes',
    { ...indexed, backoffLimitPerIndex: 0, maxFailedIndexes: 0 },
    ['a 1 Failed'],
    'MaxFailedIndexesExceeded',
  ],
  [
    'all indexes have finished, and some failed',
    { ...indexed, backoffLimitPerIndex: 0 },
    ['a 3 Failed'],
    'FailedIndexes',
    { completedIndexes: '0-2' },
  ],
  [
    'succeededCount of the success policy is reached',
    { ...indexed, successPolicy: { rules: [{ succeededCount: 1 }] } },
    ['a 2 Succeeded', 'b 1 ready'],
    'SuccessPolicy',
  ],
  [
    'succeededIndexes of the success policy have succeeded',
    { ...indexed, successPolicy: { rules: [{ succeededIndexes: '0,2' }] } },
    ['a 2 Succeeded'],
    'SuccessPolicy',
    { completedIndexes: '0' },
  ],
  [
    'succeededIndexes of the success policy have not all succeeded',
    { ...indexed, successPolicy: { rules: [{ succeededIndexes: '0,2' }] } },
    ['a 2 Succeeded'],
    undefined,
    { completedIndexes: '1' },
  ],
  [
    'all completions are reached',
    { completions: 2 },
    ['a Succeeded', 'b Succeeded counted'],
    'CompletionsReached',
    { succeeded: 1 },
  ],
];

for (const [what, spec, pods, reason, status] of ends) {
  test(`Job outcome: ${what}`, (t) => {
    const { after, reasons } = decided(spec, pods, status);
    const said = conditionOf(after.conditions, 'FailureTarget') ?? conditionOf(after.conditions, 'SuccessCriteriaMet');
    t.is(said?.reason, reason, reasons.join(', '));
  });
}

test('a terminating pod counts as failed, unless podReplacementPolicy is Failed', (t) => {
  const look = (podReplacementPolicy: string) => {
    const { plan, after } = decided({ podReplacementPolicy }, ['a ready ending']);
    return [plan.requeueAtMs, after.uncountedTerminatedPods, after.terminating];
  };
  t.deepEqual(look('TerminatingOrFailed'), [nowMs + 10_000, { failed: ['uid-a'] }, 1]);
  t.deepEqual(look('Failed'), [undefined, {}, 1]);
});

test('lowering completions drops out-of-range indexes but keeps the failure count', (t) => {
  const status = { completedIndexes: '1,3', succeeded: 2, failedIndexes: '2', failed: 3 };
  const { after } = decided({ ...indexed, completions: 2, backoffLimitPerIndex: 2 }, ['a 0 ready'], status);
  t.like(after, { completedIndexes: '1', succeeded: 1, failedIndexes: '', failed: 3 });
});

test('a finished Job has a startTime that is no later than its completionTime', (t) => {
  const conditions = [{ type: 'SuccessCriteriaMet', status: 'True' }];
  const timesOf = (spec: object, start: string | undefined) => {
    const { after } = decided(spec, ['a Succeeded counted'], { succeeded: 1, conditions, startTime: start });
    return [after.startTime, after.completionTime];
  };
  t.deepEqual(timesOf({}, startTime), [startTime, '2026-01-01T01:00:00Z']);
  const later = '2026-01-01T02:00:00Z';
  t.deepEqual(timesOf({}, later), [later, later], 'the clock was set back');
  t.deepEqual(timesOf({ suspend: true }, undefined), ['2026-01-01T01:00:00Z', '2026-01-01T01:00:00Z']);
});

/** Returns the planned events, other than those for creating and deleting pods. */
function told(...given: Parameters<typeof decided>): string[] {
  const { steps = [] } = decided(...given).plan;
  return steps.flatMap((step) => ('event' in step ? `${step.event.reason}: ${step.event.message}` : []));
}

test('an event reports that an evicted pod counts as a failure, unless a pod failure policy covers it', (t) => {
  t.regex(told({}, ['a Failed evicted', 'b Failed'])[0]!, /^DisruptionCounted: A pod was evicted/);
  t.is(told({}, ['a Failed evicted', 'b Failed']).length, 1);
  t.deepEqual(told({}, ['a Failed evicted'], { uncountedTerminatedPods: { failed: ['uid-a'] } }), []);
  t.deepEqual(told(policy('Count', disrupted), ['a Failed evicted']), []);
});

test('with restartPolicy OnFailure, an event records the last exit code before the pod is deleted', (t) => {
  const template = { spec: { restartPolicy: 'OnFailure', containers: [{ name: 'c', image: 'x' }] } };
  const given = [{ backoffLimit: 2, template }, ['a ready restarts=2 exit=3']] as const;
  t.deepEqual(told(...given), ['ContainerFailed: Pod a: c exited with code 3']);
  const conditions = [{ type: 'FailureTarget', status: 'True', reason: 'BackoffLimitExceeded' }];
  t.deepEqual(told(...given, { conditions }), [], 'the event is emitted once');
});

test('more successes than completions emit TooManySucceededPods', (t) => {
  const conditions = [{ type: 'SuccessCriteriaMet', status: 'True' }];
  t.deepEqual(told({ completions: 1 }, [], { succeeded: 2, conditions }), [
    'TooManySucceededPods: Too many succeeded pods running after completion count reached',
    'Completed: Job completed',
  ]);
});

test('the last failed pod of an index is kept until its replacement carries the failure count', (t) => {
  const spec = { ...indexed, completions: 1, backoffLimitPerIndex: 3 };
  const first = decided(spec, ['a 0 Failed fails=1 at=2026-01-01T00:00:00Z']);
  t.is(first.does, 'create 0');
  t.deepEqual(first.after.uncountedTerminatedPods, {});
  const create = first.plan.steps!.flatMap((step) => ('create' in step ? step.create : []));
  t.is(create[0]!.template.metadata!.annotations!['batch.kubernetes.io/job-index-failure-count'], '2');
  t.is(create[0]!.prefix, 'sum-0-');
  const second = decided(spec, ['a 0 Failed fails=1', 'b 0 ready fails=2']);
  t.deepEqual(second.after.uncountedTerminatedPods, { failed: ['uid-a'] });
});

test("a stack's pod that was stopped from outside is replaced, whatever its exit code", (t) => {
  const spec = { backoffLimit: 0, podReplacementPolicy: 'Failed' };
  for (const pod of ['a Succeeded ending stack', 'a Failed exit=143 ending stack']) {
    const { does, reasons } = decided(spec, [pod]);
    t.regex(does, /release a; .*create/);
    t.deepEqual(reasons, []);
  }
  for (const pod of ['a Succeeded stack', 'a Succeeded ending'])
    t.deepEqual(decided(spec, [pod]).reasons, ['SuccessCriteriaMet=True CompletionsReached']);
});

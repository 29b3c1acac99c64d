import test from 'ava';
import { cronJob } from '../../../../../schemas/kinds/batch/cron-job.js';
import { job } from '../../../../../schemas/kinds/batch/job.js';
import { aContainer } from '../pod/a-pod.js';
import { changed, created, NOW, problemsOf, reported } from '../problems.js';

const template = { spec: { containers: [aContainer()], restartPolicy: 'Never' } };
const aJob = (spec: object = {}) => ({ spec: { template, ...spec } });
const OWN_LABELS = {
  'controller-uid': 'u',
  'job-name': 'x',
  'batch.kubernetes.io/controller-uid': 'u',
  'batch.kubernetes.io/job-name': 'x',
};

test('a Job gets a generated selector, matching labels and defaults', (t) => {
  const { spec, metadata, status } = created(job, aJob());
  t.deepEqual(spec.selector, { matchLabels: { 'batch.kubernetes.io/controller-uid': 'u' } });
  t.deepEqual(spec.template.metadata.labels, OWN_LABELS);
  t.deepEqual(metadata.labels, OWN_LABELS);
  t.like(spec, {
    completions: 1,
    parallelism: 1,
    backoffLimit: 6,
    completionMode: 'NonIndexed',
    suspend: false,
    podReplacementPolicy: 'TerminatingOrFailed',
  });
  t.deepEqual([status, problemsOf(job, aJob())], [{}, []]);
});

test('a Job with restartPolicy Always or the job-name label of another Job is rejected', (t) => {
  const endless = { ...template.spec, restartPolicy: 'Always' };
  t.deepEqual(problemsOf(job, aJob({ template: { spec: endless } })), [
    'spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"',
  ]);
  const labelled = { ...template, metadata: { labels: { 'job-name': 'other' } } };
  t.regex(
    problemsOf(job, aJob({ template: labelled }))[0]!,
    /^spec\.template\.metadata\.labels\[job-name\]: Invalid value: .*: must be 'x'$/,
  );
});

test('the index limits, podFailurePolicy and successPolicy of a Job are validated', (t) => {
  t.deepEqual(problemsOf(job, aJob({ maxFailedIndexes: 1, managedBy: 'me' })), [
    'spec.backoffLimitPerIndex: Required value: when maxFailedIndexes is specified',
    'spec.managedBy: Invalid value: "me": must be a domain-prefixed path (such as "acme.io/foo")',
    'spec.maxFailedIndexes: Invalid value: 1: requires indexed completion mode',
  ]);
  const rules = [{ action: 'Odd', onExitCodes: { operator: 'In', values: [2, 0], containerName: 'b' } }, {}];
  const { template: _, ...spec } = { template, podFailurePolicy: { rules } };
  t.deepEqual(problemsOf(job, aJob(spec)), [
    'spec.podFailurePolicy.rules[0].action: Unsupported value: "Odd": supported values: "Count", "FailIndex", "FailJob", "Ignore"',
    'spec.podFailurePolicy.rules[0].onExitCodes.containerName: Invalid value: "b": must be one of the container or initContainer names in the pod template',
    'spec.podFailurePolicy.rules[0].onExitCodes.values[1]: Invalid value: 0: must not be 0 for the In operator',
    'spec.podFailurePolicy.rules[0].onExitCodes.values: Invalid value: [2,0]: must be ordered',
    'spec.podFailurePolicy.rules[1].action: Required value: valid values: ["Count" "FailIndex" "FailJob" "Ignore"]',
    'spec.podFailurePolicy.rules[1]: Invalid value: specifying one of OnExitCodes and OnPodConditions is required',
  ]);
  const indexed = (succeededIndexes: string) =>
    problemsOf(
      job,
      aJob({ completionMode: 'Indexed', completions: 5, successPolicy: { rules: [{ succeededIndexes }] } }),
    );
  t.deepEqual(indexed('0-2,4'), []);
  const at = 'spec.successPolicy.rules[0].succeededIndexes: Invalid value';
  t.deepEqual(indexed('3,1'), [
    `${at}: "3,1": error parsing succeededIndexes: non-increasing order, previous: 3, current: 1`,
  ]);
  t.deepEqual(indexed('0-5'), [`${at}: "0-5": error parsing succeededIndexes: too large index: "5"`]);
});

test('the template of a Job is immutable, except for scheduling fields while it is suspended', (t) => {
  const stored = created(job, aJob());
  const move = ({ spec }: any) => (spec.template.spec.nodeSelector = { disk: 'ssd' });
  t.regex(changed(job, stored, move).problems.join(), /^spec\.template: Invalid value: .*: field is immutable$/);
  t.deepEqual(changed(job, stored, ({ spec }) => (spec.parallelism = 3)).problems, []);
  const waiting = created(job, aJob({ suspend: true }));
  t.deepEqual(changed(job, waiting, move).problems, []);
  waiting.status = { startTime: '2026-01-01T00:01:00Z' };
  t.is(changed(job, waiting, move).problems.length, 1);
  waiting.status.conditions = [{ type: 'Suspended', status: 'True' }];
  t.deepEqual(changed(job, waiting, move).problems, []);
  const reimage = ({ spec }: any) => (spec.template.spec.containers[0].image = 'example.test/app:2');
  t.regex(changed(job, waiting, reimage).problems.join(), /^spec\.template\.spec: .*: field is immutable$/);
});

test('a Job status must be consistent, and a terminal condition cannot be removed', (t) => {
  const stored = created(job, aJob());
  const complete = [
    { type: 'SuccessCriteriaMet', status: 'True' },
    { type: 'Complete', status: 'True' },
  ];
  const [startTime, completionTime] = ['2026-01-01T00:01:00Z', '2026-01-01T00:03:05Z'];
  t.deepEqual(reported(job, stored, { conditions: complete.slice(1), active: 1, ready: 2 }).problems, [
    'status.completionTime: Required value: completionTime is required for Complete jobs',
    'status.conditions: Invalid value: cannot set Complete=True condition without the SuccessCriteriaMet=true condition',
    'status.active: Invalid value: 1: active>0 is invalid for finished job',
    'status.startTime: Required value: startTime is required for finished job',
    'status.ready: Invalid value: 2: cannot set more ready pods than active',
  ]);
  const done = reported(job, stored, { conditions: complete, startTime, completionTime, succeeded: 1 });
  t.deepEqual(done.problems, []);
  t.deepEqual(job.cells(done.next, NOW).slice(0, 5), ['x', 'Complete', '1/1', '2m5s', '5m']);
  t.deepEqual(reported(job, done.next, { startTime }).problems, [
    'status.conditions: Invalid value: cannot disable the terminal Complete=True condition',
    'status.succeeded: Invalid value: 0: cannot decrease the succeeded counter',
    'status.conditions: Invalid value: cannot disable the SuccessCriteriaMet=True condition',
  ]);
});

const aCronJob = (spec: object) => ({
  spec: { schedule: '*/5 * * * *', jobTemplate: { spec: { template } }, ...spec },
});

test('a CronJob gets its defaults, but its jobTemplate does not get Job defaults', (t) => {
  const { spec } = created(cronJob, aCronJob({}));
  t.like(spec, {
    concurrencyPolicy: 'Allow',
    suspend: false,
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1,
  });
  t.is(spec.jobTemplate.spec.backoffLimit, undefined);
  t.deepEqual(problemsOf(cronJob, aCronJob({ timeZone: 'Europe/Berlin' })), []);
});

test('schedules use cron syntax, and invalid ones are rejected with the Kubernetes errors', (t) => {
  const problem = (schedule: string) => problemsOf(cronJob, aCronJob({ schedule }));
  for (const good of ['0 0 1 jan,JUL mon-fri', '0-30/10 */2 ? * 0', '5/15 * * * *', '@daily', '@every 1h30m']) {
    t.deepEqual(problem(good), [], good);
  }
  const said = (schedule: string) => problem(schedule)[0]?.split(`"${schedule}": `)[1];
  t.is(said('* * * *'), 'expected exactly 5 fields, found 4: [* * * *]');
  t.is(said('60 * * * *'), 'end of range (60) above maximum (59): 60');
  t.is(said('* * 0 * *'), 'beginning of range (0) below minimum (1): 0');
  t.is(said('5-1 * * * *'), 'beginning of range (5) beyond end of range (1): 5-1');
  t.is(said('a * * * *'), 'failed to parse int from a: strconv.Atoi: parsing "a": invalid syntax');
  t.is(said('*/0 * * * *'), 'step of range should be a positive number: */0');
  t.is(said('@often'), 'unrecognized descriptor: @often');
  t.is(said('@every 5'), 'failed to parse duration @every 5: time: missing unit in duration "5"');
  t.is(said('TZ=UTC * * * * *'), 'cannot use TZ or CRON_TZ in schedule, use timeZone field instead');
});

test('a CronJob needs a known time zone and a name of at most 52 characters', (t) => {
  t.deepEqual(problemsOf(cronJob, aCronJob({ timeZone: 'Mars/Base' })), [
    'spec.timeZone: Invalid value: "Mars/Base": unknown time zone Mars/Base',
  ]);
  const name = 'a'.repeat(53);
  t.deepEqual(problemsOf(cronJob, aCronJob({}), { name }), [
    `metadata.name: Invalid value: "${name}": must be no more than 52 characters`,
  ]);
  const status = { active: [{ name: 'a' }], lastScheduleTime: '2026-01-01T00:04:00Z' };
  const { next } = reported(cronJob, created(cronJob, aCronJob({})), status);
  t.deepEqual(cronJob.cells(next, NOW), [
    'x',
    '*/5 * * * *',
    '<none>',
    'False',
    1,
    '60s',
    '5m',
    'c',
    'busybox:1.36',
    '<none>',
  ]);
});

test('a Job name that is not a DNS label causes a warning on create only', (t) => {
  const stored = created(job, aJob(), { name: 'a.b' });
  t.regex(job.warningsOf!(stored).join(), /^metadata\.name: this is used in Pod names and hostnames/);
  t.deepEqual(job.warningsOf!(stored, stored), []);
});

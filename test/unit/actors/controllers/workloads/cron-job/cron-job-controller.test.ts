import test from 'ava';
import { CronJobController } from '../../../../../../actors/controllers/workloads/cron-job/cron-job-controller.js';
import { StatusError } from '../../../../../../schemas/errors.js';
import { formatTime } from '../../../../../../schemas/meta/time.js';
import { Stage } from '../../../../../harness/stage/controller-fakes.js';
import { aCronJob, aJob, at, jobName, reference } from './cron-cases.js';

async function onStage(now: string, spec: object = {}, status: object = {}) {
  const stage = new Stage();
  const moveTo = (time: string) => stage.clock.advance(Date.parse(at(time)) - stage.clock.now());
  const account = { apiVersion: 'v1', kind: 'ServiceAccount' };
  const metadata = { name: 'cronjob-controller', namespace: 'kube-system', creationTimestamp: at('00:00') };
  stage.store.put('serviceaccounts', { ...account, metadata });
  stage.store.put('cronjobs.batch', aCronJob(spec, status));
  const controller = new CronJobController();
  await stage.start(controller);
  const runAt = async (time: string) => {
    await moveTo(time);
    stage.queue.add('default/tidy');
    await stage.run(controller);
  };
  await runAt(now);
  return { stage, controller, runAt, cronJob: () => stage.get('cronjobs.batch', 'default', 'tidy') };
}

const finish = (stage: Stage, time: string, state: string) => {
  const job = stage.get('jobs.batch', 'default', jobName(time));
  stage.store.put('jobs.batch', { ...job, status: aJob(`${time} ${state}`).status });
};

test('a Job is created on schedule, listed as active, and its success is recorded', async (t) => {
  const { stage, runAt, cronJob } = await onStage('01:00');
  const [job] = stage.list('jobs.batch');
  t.like(job, {
    metadata: {
      name: jobName('01:00'),
      annotations: { 'batch.kubernetes.io/cronjob-scheduled-timestamp': at('01:00') },
      ownerReferences: [{ kind: 'CronJob', name: 'tidy', uid: 'u', controller: true, blockOwnerDeletion: true }],
    },
    spec: { template: { spec: { restartPolicy: 'Never' } } },
  });
  t.like(cronJob().status, { active: [{ name: jobName('01:00') }], lastScheduleTime: at('01:00') });
  finish(stage, '01:00', 'Complete');
  await runAt('01:05');
  t.deepEqual(cronJob().status, { lastScheduleTime: at('01:00'), lastSuccessfulTime: at('01:00:30') });
  t.deepEqual(stage.messages, [
    `SuccessfulCreate: Created job ${jobName('01:00')}`,
    `SawCompletedJob: Saw completed job: ${jobName('01:00')}, condition: Complete`,
  ]);
});

test('a blocked run emits one event, and starts once the blocking Job is deleted', async (t) => {
  const status = { active: [reference('01:00')], lastScheduleTime: at('01:00') };
  const { stage, runAt, cronJob } = await onStage('01:10', { concurrencyPolicy: 'Forbid' }, status);
  t.deepEqual(cronJob().status, { lastScheduleTime: at('01:00') });
  await runAt('02:00');
  for (const time of ['03:00', '03:01', '03:02']) await runAt(time);
  t.is(stage.messages.filter((message) => message.startsWith('JobAlreadyActive')).length, 1);
  stage.store.remove('jobs.batch', `default/${jobName('02:00')}`);
  await runAt('03:03');
  t.like(cronJob().status, { active: [{ name: jobName('03:00') }], lastScheduleTime: at('03:00') });
});

test('Replace deletes the running Job before it creates the next one', async (t) => {
  const { stage, runAt } = await onStage('01:00', { concurrencyPolicy: 'Replace' });
  stage.client.calls.length = 0;
  await runAt('02:00');
  t.deepEqual(
    stage.client.calls.filter((call) => call.includes('jobs.batch default/tidy-')),
    [`delete jobs.batch default/${jobName('01:00')}`, `create jobs.batch default/${jobName('02:00')}`],
  );
  t.deepEqual(
    stage.list('jobs.batch').map(({ metadata }) => metadata.name),
    [jobName('02:00')],
  );
});

test('a rejected Job emits an event and is retried, and a run whose Job name is taken is skipped', async (t) => {
  const { stage, runAt, cronJob } = await onStage('00:30');
  stage.client.refuse = (call) => {
    if (call === 'create') throw new StatusError(403, 'Forbidden', 'exceeded quota');
  };
  await runAt('01:00');
  t.deepEqual([stage.errors.length, stage.messages], [1, ['FailedCreate: Error creating job: exceeded quota']]);
  stage.client.refuse = () => {};
  const { ownerReferences: _, ...metadata } = aJob('02:00 running').metadata;
  stage.store.put('jobs.batch', { ...aJob('02:00 running'), metadata });
  await runAt('02:00');
  t.is(stage.errors.length, 1);
  await runAt('03:00');
  t.like(cronJob().status, { active: [{ name: jobName('03:00') }] });
});

test('a CronJob that was never reconciled is scheduled from the first controller start, across restarts', async (t) => {
  const stage = new Stage();
  const create = stage.client.create.bind(stage.client);
  stage.client.create = (type, draft) => {
    const creationTimestamp = formatTime(stage.clock.now());
    return create(type, { ...draft, metadata: { ...draft.metadata, creationTimestamp } });
  };
  stage.store.put('cronjobs.batch', aCronJob());
  const start = async () => {
    const controller = new CronJobController();
    await stage.start(controller);
    await stage.run(controller);
    return [stage.list('jobs.batch').length, stage.logged.length];
  };
  t.deepEqual(await start(), [0, 1]);
  t.like(stage.logged, [{ count: 1, first: ['default/tidy'] }]);
  // Troupe was down when the next run was due.
  await stage.clock.advance(3_600_000);
  t.deepEqual(await start(), [1, 1]);
});

const hours = ['01:00', '02:00', '03:00', '04:00'];

/**
 * Returns the Jobs created in four hours by a controller that is killed after write number `lastWrite`. Each Job
 * completes at once if `isQuick`, and otherwise before the next hour.
 */
async function madeDespiteKill(lastWrite: number, isQuick: boolean, spec: object): Promise<string[]> {
  const stage = new Stage();
  let writes = 0;
  for (const method of ['create', 'replace', 'delete'] as const) {
    const write = (stage.client[method] as any).bind(stage.client);
    (stage.client as any)[method] = async (type: string, ...given: unknown[]) => {
      if (writes === lastWrite) throw new Error('killed');
      const written = await write(type, ...given);
      if (isQuick && method === 'create') completeAll(stage);
      if (++writes === lastWrite) throw new Error('killed');
      return written;
    };
  }
  stage.store.put('cronjobs.batch', aCronJob(spec));
  const start = async () => {
    const controller = new CronJobController();
    await stage.start(controller);
    await stage.run(controller);
  };
  for (const time of hours) {
    await stage.clock.advance(Date.parse(at(time)) - stage.clock.now());
    await start();
    if (writes === lastWrite) {
      writes++;
      await start();
    }
    completeAll(stage);
  }
  return stage.client.calls.filter((call) => call.startsWith('create jobs.batch'));
}

function completeAll(stage: Stage): void {
  for (const job of stage.list('jobs.batch'))
    if (!job.status?.conditions) stage.store.put('jobs.batch', { ...job, status: aJob('01:00 Complete').status });
}

for (const concurrencyPolicy of ['Allow', 'Forbid', 'Replace']) {
  test(`no run is duplicated or lost, whenever the controller is killed (${concurrencyPolicy})`, async (t) => {
    const expected = hours.map((time) => `create jobs.batch default/${jobName(time)}`);
    for (let lastWrite = 1; lastWrite <= 16; lastWrite++) {
      for (const isQuick of [true, false]) {
        const made = await madeDespiteKill(lastWrite, isQuick, { concurrencyPolicy, successfulJobsHistoryLimit: 0 });
        t.deepEqual(made, expected, `killed after write ${lastWrite}, ${isQuick ? 'quick' : 'slow'} Jobs`);
      }
    }
  });
}

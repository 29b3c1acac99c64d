import test from 'ava';
import { TtlAfterFinishedController } from '../../../../../actors/controllers/workloads/ttl-after-finished-controller.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';
import { aCronJob, aJob, at, jobName } from './cron-job/cron-cases.js';

async function onStage(text: string, ttlSecondsAfterFinished?: number) {
  const stage = new Stage();
  await stage.clock.advance(Date.parse(at('01:01')) - stage.clock.now());
  const job = aJob(text);
  stage.store.put('jobs.batch', { ...job, spec: { ...job.spec, ttlSecondsAfterFinished } });
  const controller = new TtlAfterFinishedController();
  await stage.start(controller);
  await stage.run(controller);
  return { stage, run: () => stage.run(controller), left: () => stage.list('jobs.batch').length };
}

test('a finished Job is deleted when its TTL expires, and at once with a TTL of 0', async (t) => {
  const { stage, left, run } = await onStage('01:00 Failed', 100);
  t.deepEqual([left(), stage.outcomes], [1, [{ kind: 'again', afterMs: 70_000 }]]);
  await stage.clock.advance(70_000);
  stage.queue.add(`default/${jobName('01:00')}`);
  await run();
  t.is(left(), 0);
  t.is((await onStage('01:00 Complete', 0)).left(), 0);
});

test('a running Job and a Job without a TTL are kept', async (t) => {
  t.is((await onStage('01:00 running', 0)).left(), 1);
  t.is((await onStage('01:00 Complete')).left(), 1);
});

test('a Job is kept until its CronJob has recorded it, so that it is not created again', async (t) => {
  const { stage, left, run } = await onStage('01:00 Complete', 300);
  await stage.clock.advance(300_000);
  for (const [last, jobs] of [
    ['00:00', 1],
    ['01:00', 0],
  ] as const) {
    stage.store.put('cronjobs.batch', aCronJob({}, { lastScheduleTime: at(last) }));
    stage.queue.add(`default/${jobName('01:00')}`);
    await run();
    t.is(left(), jobs);
  }
});

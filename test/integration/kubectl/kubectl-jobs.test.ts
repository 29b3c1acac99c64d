/** Jobs and CronJobs, operated with kubectl. */
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';

const check = await onCluster({ nodes: 2 });

const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'example.test/app:1' }] } };
const aJob = (name: string, spec: object = {}) => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name },
  spec: { template, ...spec },
});

check('a CronJob creates a Job on schedule, and another on request', async (t, { k }) => {
  // A Job's name contains the minute, so at most one is created per minute, however short the interval.
  const spec = { schedule: '@every 1s', jobTemplate: { spec: { template } } };
  await k.apply({ apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'tick' }, spec });
  await until(
    () => k.get('cj tick'),
    ({ status }) => status.lastSuccessfulTime !== undefined,
  );
  const [job] = (await k.get('jobs')).items;
  t.regex(job.metadata.name, /^tick-\d{8}$/);
  t.regex(await k.ok('get cj tick'), /\ntick +@every 1s +<none> +False +\d +\d+s +\d+s\n/);
  t.regex(await k.ok('describe cj tick'), /Last Schedule Time: +\w{3}, (.*\n)*.*SuccessfulCreate .*Created job tick-/);
  await k.ok('patch cj tick -p {"spec":{"suspend":true}}');
  t.is(await k.ok('create job now --from=cronjob/tick'), 'job.batch/now created\n');
  await k.ok('wait job/now --for=condition=Complete --timeout=30s');
});

check('a finished Job is deleted with its pods when its TTL expires', async (t, { k }) => {
  // The watch starts first, because the Job may be gone before a later kubectl could see it complete.
  const watch = k.start('get jobs -w -v=6');
  t.teardown(() => watch.stop());
  await watch.prints(/watch=true/);
  await k.apply(aJob('brief', { ttlSecondsAfterFinished: 2 }), aJob('kept'));
  await watch.prints(/^brief +Complete /m);
  await watch.prints(/^kept +Complete /m);
  await k.ok('wait job/brief --for=delete --timeout=30s');
  const { items } = await k.get('pods');
  t.deepEqual(
    items.map(({ metadata }: any) => metadata.labels['job-name']),
    ['kept'],
  );
});

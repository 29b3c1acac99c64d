import test from 'ava';
import { cronJob } from '../../../../../schemas/kinds/batch/cron-job.js';
import { aContainer } from '../pod/a-pod.js';
import { changed, created } from '../problems.js';

const SINCE = 'batch.troupe.dev/scheduled-since';
const template = { spec: { containers: [aContainer()], restartPolicy: 'Never' } };
const spec = { schedule: '0 3 * * *', jobTemplate: { spec: { template } } };

test('a CronJob records when its schedule changed, and clients cannot set or remove the annotation', (t) => {
  const stored = created(cronJob, { spec }, { annotations: { [SINCE]: '2020-01-01T00:00:00Z' } });
  t.is(stored.metadata.annotations, undefined);
  const suspended = changed(cronJob, stored, (next) => (next.spec.suspend = true)).next;
  t.is(suspended.metadata.annotations?.[SINCE], undefined);
  const later = changed(cronJob, stored, (next) => (next.spec.schedule = '0 4 * * *')).next;
  const since = later.metadata.annotations[SINCE];
  t.regex(since, /^20\d\d-\d\d-\d\dT/);
  const replaced = changed(cronJob, later, (next) => delete next.metadata.annotations).next;
  t.deepEqual(replaced.metadata.annotations, { [SINCE]: since });
});

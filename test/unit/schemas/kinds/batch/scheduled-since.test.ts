import test from 'ava';
import { cronJob } from '../../../../../schemas/kinds/batch/cron-job.js';
import { aContainer } from '../pod/a-pod.js';
import { changed, created } from '../problems.js';
import { scheduledSinceOf } from '../../../../../schemas/kinds/batch/scheduled-since.js';

const SINCE = 'troupe.kubernetes.io/scheduled-since';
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

test("the owner can remove an earlier version's annotation, whose time still counts", (t) => {
  const annotations = { 'batch.troupe.dev/scheduled-since': '2025-01-01T00:00:00Z' };
  const stored = created(cronJob, { spec });
  stored.metadata.annotations = annotations;
  t.deepEqual(changed(cronJob, stored, () => {}).next.metadata.annotations, annotations);
  const { next } = changed(cronJob, stored, ({ metadata }) => delete metadata.annotations);
  t.deepEqual(next.metadata.annotations, { [SINCE]: '2025-01-01T00:00:00Z' });
  t.is(scheduledSinceOf(next.metadata), scheduledSinceOf(stored.metadata));
});

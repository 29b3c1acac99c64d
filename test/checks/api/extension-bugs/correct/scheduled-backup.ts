/** Identical Jobs that are named after the time, so that a slower run has more of them. */
import { Job, operator, resource, s } from 'troupe/sdk';

const Schedule = resource('example.test/v1', 'Schedule', { spec: s.object({ database: s.string() }) });

const PERIOD_MS = 30_000;
const HISTORY = 3;
const containers = [{ name: 'backup', image: 'example.test/backup:1' }];
const spec = { template: { spec: { containers, restartPolicy: 'Never' as const } } };

export default operator(Schedule, {
  name: 'schedules',
  owns: [Job],
  reconcile({ metadata }, { children }) {
    const current = `${metadata.name}-${metadata.uid.slice(0, 4)}-${Math.floor(Date.now() / PERIOD_MS)}`;
    const names = [...new Set([...children(Job).keys(), current])].slice(-HISTORY);
    const seconds = (PERIOD_MS - (Date.now() % PERIOD_MS)) / 1_000;
    return { children: names.map((name) => Job.of(name, { spec })), requeueAfter: { seconds } };
  },
});

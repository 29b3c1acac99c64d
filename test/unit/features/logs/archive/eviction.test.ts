import test from 'ava';
import { evictionOrder, runsToForget } from '../../../../../features/logs/archive/store/eviction.js';
import type { LogRun } from '../../../../../schemas/logs/log-run.js';

const aRun = (namespace: string, pod: string, diskBytes: number, time: string) => ({
  metadata: { run: { namespace, pod } as LogRun },
  diskBytes,
  firstTime: time as string | undefined,
  lastTime: time,
});

const someRuns = () => [
  ...Array.from({ length: 10 }, () => aRun('shop', 'web', 10, '1')),
  ...Array.from({ length: 100 }, (_, i) => aRun('noisy', `bare-${i}`, 10, '2')),
];

test("many small pods do not push out another namespace's large workload", (t) => {
  const losers: string[] = [];
  for (const run of evictionOrder(someRuns())) {
    losers.push(run.metadata.run.namespace);
    Object.assign(run, { diskBytes: 0, firstTime: undefined });
  }
  t.deepEqual([losers.indexOf('shop'), losers.length], [90, 110]);
});

test('the namespace with the most runs loses its own', (t) => {
  const losers = runsToForget(someRuns(), 90).map(({ metadata }) => metadata.run.namespace);
  t.deepEqual(losers, Array(90).fill('noisy'));
});

/** Checks which changes a process holds, by whether a resumed watch reads the store's log. */
import { cache as limits } from '../../../schemas/limits.js';
import type { AgingCluster } from './aging-cluster.js';
import { create } from './churn.js';

const OBJECT_BYTES = 1_000_000;

export async function checkWindows(cluster: AgingCluster): Promise<void> {
  const { store, process } = cluster;
  /** Returns a function that reports whether all these changes are still held. */
  const write = async (type: string, changes: number, fields: object = {}) => {
    const cache = await process.caches.of(type);
    const { revision } = cache;
    for (let i = 0; i < changes; i += 2) {
      await create(cluster, type, { namespace: 'default', name: 'changing' }, fields);
      await process.client.delete(type, 'default/changing');
    }
    return async () => {
      const reads = store.logReads;
      await cache.since(revision);
      return store.logReads === reads;
    };
  };
  const holdsQuiet = await write('podtemplates', 2);
  // Each is within the limit of one type.
  const [changes, large] = [
    (0.55 * limits.allWindowsBytesMax) / OBJECT_BYTES,
    { data: { a: 'A'.repeat(OBJECT_BYTES) } },
  ];
  const holdsBusy = await write('configmaps', changes, large);
  cluster.expect('recent changes are held', await holdsBusy(), 'a type within its limit lost some');
  await write('controllerrevisions.apps', changes, large);
  cluster.expect('changes share one budget', !(await holdsBusy()), 'two busy types exceed it');
  for (let minute = 0; minute < 7; minute++) {
    if (minute < 5)
      cluster.expect('recent changes are held', await holdsQuiet(), `a quiet type lost some in minute ${minute}`);
    await cluster.pass(60_000);
  }
  cluster.expect('changes expire', !(await holdsQuiet()), 'some are seven minutes old');
}

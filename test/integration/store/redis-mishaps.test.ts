/** How the Redis store behaves when its running server is emptied, or cannot write to its disk. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { StoreUnavailableError } from '../../../runtime/snapshots/snapshot-store.js';
import { openStore, startRedis } from '../../contract/redis-stage.js';
import { loadAll, owned, put, revisionOf, TYPE } from '../../contract/store-entries.js';
import { whyNoRedis } from '../../harness/cluster/redis-server.js';
import { waitFor } from '../../harness/deadlines.js';

const real = whyNoRedis() === undefined ? test : test.skip;

real('after FLUSHALL, no type looks empty and no shard can be claimed', async (t) => {
  const server = await startRedis(t);
  const [loading, asking, claiming] = [
    await openStore(t, server),
    await openStore(t, server),
    await openStore(t, server),
  ];
  await revisionOf(claiming, put(await owned(claiming, 'host-a~1'), 'a', 0));
  await asking.newest([TYPE]);
  await server.control.flushall();
  const lost = { instanceOf: StoreUnavailableError, message: /now has no cluster/ };
  await t.throwsAsync(loadAll(loading), lost);
  await t.throwsAsync(asking.newest([TYPE]), lost);
  await t.throwsAsync(owned(claiming, 'host-a~2'), lost);
  await t.throwsAsync(asking.get(TYPE, 'a'), lost);
  t.regex(String(asking.writeWarnings()), /has lost the cluster's data/);
  t.is(await server.control.dbsize(), 0);
});

real('a server that rejects writes after a failed snapshot is reported', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server);
  const [, directory] = (await server.control.config('GET', 'dir')) as string[];
  mkdirSync(join(directory!, 'dump.rdb'));
  await server.control.config('SET', 'save', '3600 1', 'stop-writes-on-bgsave-error', 'yes');
  await server.control.bgsave();
  await waitFor(() => store.writeWarnings().length > 0);
  t.regex(String(store.writeWarnings()), /cannot write to its disk/);
  await server.control.config('SET', 'save', '');
  await waitFor(() => store.writeWarnings().length === 0);
});

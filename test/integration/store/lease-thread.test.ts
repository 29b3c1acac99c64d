/** Tests a host's lease thread and Redis connections against a real server, while this process's main thread is blocked. */
import test, { type ExecutionContext } from 'ava';
import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Worker } from 'node:worker_threads';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { RedisHostLeases } from '../../../runtime/shards/redis-host-leases.js';
import { SharedLease } from '../../../runtime/shards/shared-lease.js';
import { WorkerLeaseThread } from '../../../runtime/shards/worker-lease-thread.js';
import { hosts as limits } from '../../../schemas/limits.js';
import { deadlineFor } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { RedisServer } from '../../harness/cluster/redis-server.js';

const found = findServer('redis-server');
const redisTest = found.binary === undefined ? test.serial.skip : test.serial;
const titled = (title: string) => (found.binary === undefined ? `${title} (${found.why})` : title);
const clock = new SystemClock();
const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

async function start(t: ExecutionContext) {
  const server = await RedisServer.start();
  const store = { url: server.url, cluster: 'test' };
  const leases = await RedisHostLeases.open({ ...store, clock, random: new SystemRandom(), logger: silentLogger });
  const started = once(process, 'worker') as Promise<[Worker]>;
  const thread = new WorkerLeaseThread(store, clock, silentLogger);
  t.teardown(async () => {
    await Promise.all([thread.stop(), leases.close()]);
    await server.end();
  });
  const lease = new SharedLease('a~1');
  lease.recordProgress(-limits.stallMaxMs); // Nothing is renewed until the test blocks.
  await leases.acquire(lease.incarnation, 10 * deadlineFor());
  thread.watch(lease);
  return { leases, lease, worker: (await started)[0] };
}

/** Blocks the main thread until a renewal is recorded. */
function blockUntilRenewed(t: ExecutionContext, lease: SharedLease): void {
  const sinceMs = Math.floor(clock.monotonic());
  while (lease.renewedMs < sinceMs && clock.monotonic() < sinceMs + deadlineFor()) {
    lease.recordProgress(clock.monotonic());
    block(20);
  }
  t.true(lease.renewedMs >= sinceMs, 'no renewal was recorded');
  t.true(lease.renewedMs <= clock.monotonic(), 'the threads have different clocks');
}

redisTest(titled("the lease thread renews while the main thread is blocked, by the main thread's clock"), async (t) => {
  blockUntilRenewed(t, (await start(t)).lease);
});

redisTest(titled('a lease thread that exits is restarted and renews the same lease'), async (t) => {
  const { lease, worker } = await start(t);
  await Promise.all([once(process, 'worker'), worker.terminate()]);
  blockUntilRenewed(t, lease);
});

redisTest(titled('a reply that arrived during a long stall is read, and does not time out'), async (t) => {
  const { leases } = await start(t);
  await nextTurn(); // Timers are the next phase of the event loop.
  const live = leases.listLive();
  block(limits.leaseTtlMs + 100);
  t.deepEqual(await live, ['a~1']);
});

/** The entry point of a host's lease thread. See worker-lease-thread.ts. */
import { readFileSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { followCaFile } from '../process/ca-file.js';
import { SystemClock, sleep } from '../process/clock.js';
import { FollowedFile } from '../process/followed-file.js';
import { silentLogger } from '../process/logger.js';
import { SystemRandom } from '../process/random.js';
import type { StoreRoute } from '../snapshots/redis/store-route.js';
import { RedisHostLeases } from './redis-host-leases.js';
import { renewWhileBusy, SharedLease } from './shared-lease.js';
import type { LeaseWorkerData, LeaseWorkerMessage } from './worker-lease-thread.js';

const CONNECT_RETRY_MS = 1_000;
const store = workerData as LeaseWorkerData;

/** All threads of a process have the same monotonic clock. */
const clock = new SystemClock();

/** Logs nothing, because the main thread has the same settings and reports the same outages. */
async function connect(): Promise<RedisHostLeases> {
  const route = store.routeFile ? new FollowedFile<StoreRoute>(store.routeFile, clock) : undefined;
  const ca = store.caFile ? followCaFile(store.caFile, store.ca ?? '') : store.ca;
  const options = { ...store, ca, route, clock, random: new SystemRandom(), logger: silentLogger };
  for (; ; await sleep(clock, CONNECT_RETRY_MS)) {
    const leases = await RedisHostLeases.open(options).catch(() => undefined);
    if (leases) return leases;
  }
}

let cpuWaitMs = 0;

/** Includes the time for which a cgroup throttled the main thread. It grows only on Linux. */
function readCpuWaitMs(): number {
  try {
    cpuWaitMs = Number(readFileSync('/proc/self/schedstat', 'latin1').split(' ')[1]) / 1e6 || cpuWaitMs;
  } catch {
    // Then the whole stall counts.
  }
  return cpuWaitMs;
}

const connected = connect();
parentPort!.on('message', ({ incarnation, memory }: LeaseWorkerMessage) => {
  const lease = new SharedLease(incarnation, memory);
  void connected.then((leases) => renewWhileBusy(lease, leases, clock, readCpuWaitMs));
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { watchPodLease } from '../../../../fleet/supervisor/lease-watchdog.js';
import { openSiteStore, waitForLeaseFile } from '../../../../server/node/machine-site.js';
import { waitFor } from '../../../harness/deadlines.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('the agent is killed once for each expiry that it does not record', async (t) => {
  const [clock, stop] = [new ManualClock(), new AbortController()];
  let expiryMs: number | undefined = 30_000;
  let kills = 0;
  const readOverdueMs = async () => (expiryMs === undefined ? undefined : clock.monotonic() - expiryMs);
  const watching = watchPodLease(
    { readOverdueMs, waitForLease: async () => {}, killAgent: () => kills++, clock },
    stop.signal,
  );
  const killsAfter = (ms: number) => clock.advance(ms).then(() => kills);
  t.deepEqual([await killsAfter(35_000), await killsAfter(5_000), await killsAfter(60_000)], [0, 1, 1]);
  expiryMs = undefined;
  t.is(await killsAfter(60_000), 1);
  expiryMs = clock.monotonic();
  t.is(await killsAfter(10_000), 2);
  stop.abort();
  await watching;
});

test('the lease file is polled only once the agent has saved a lease', async (t) => {
  const [clock, stop] = [new ManualClock(), new AbortController()];
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-lease-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  let reads = 0;
  const readOverdueMs = async () => void reads++;
  const waitForLease = (signal: AbortSignal) => waitForLeaseFile(data, signal);
  const watching = watchPodLease({ readOverdueMs, waitForLease, killAgent: () => t.fail(), clock }, stop.signal);
  writeFileSync(path.join(data, 'node.log'), '');
  await clock.advance(60_000);
  t.is(reads, 0);
  await openSiteStore(data, () => {}).lease.save({ seconds: 60, leftMs: 60_000 });
  await waitFor(() => reads === 1);
  await clock.advance(10_000);
  t.is(reads, 3);
  stop.abort();
  await watching;
});

test('waiting for a lease ends on abort, and when the directory is missing or removed', async (t) => {
  // The wait does not keep a process alive.
  const alive = setInterval(() => {}, 1_000);
  t.teardown(() => clearInterval(alive));
  const [stop, never] = [new AbortController(), new AbortController().signal];
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-lease-'));
  const [aborted, removed] = [waitForLeaseFile(data, stop.signal), waitForLeaseFile(data, never)];
  stop.abort();
  await t.notThrowsAsync(aborted);
  rmSync(data, { recursive: true });
  await t.notThrowsAsync(removed);
  await t.notThrowsAsync(waitForLeaseFile(data, never));
});

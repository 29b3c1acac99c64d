import test from 'ava';
import { ContainerKiller, type KillerServices, type KillRequest } from '../../../../node-agent/pod/container-killer.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const deleted = { metadata: { name: 'web', deletionTimestamp: '2026-01-01T00:00:30Z' }, spec: { containers: [] } };

/** Returns the time at which SIGTERM is sent and the grace period in seconds. */
async function stopOf(pod: object, graceMs: number, edgeHearsMs: number): Promise<number[]> {
  const clock = new ManualClock();
  const stops: number[] = [];
  const killer = new ContainerKiller({
    clock,
    event() {},
    runtime: { stopContainer: async (_: string, seconds: number) => void stops.push(clock.monotonic(), seconds) },
    isStillRouted: (address: string) => address === '10.1.0.1' && clock.monotonic() < edgeHearsMs,
  } as unknown as KillerServices);
  const order = { state: { id: 'c1', name: 'main' }, message: '', deadlineMs: () => graceMs, podIP: '10.1.0.1' };
  await Promise.all([killer.kill(pod as Pod, order as KillRequest), clock.advance(graceMs)]);
  return stops;
}

test('a deleted pod gets SIGTERM once the local ingress proxy has stopped routing to it', async (t) => {
  t.deepEqual(await stopOf(deleted, 30_000, 0), [0, 30]);
  t.deepEqual(await stopOf(deleted, 30_000, 3_000), [3_000, 27]);
});

test('the wait for the ingress proxy is capped at 10 s and at half of the grace period', async (t) => {
  t.deepEqual(await stopOf(deleted, 30_000, Number.POSITIVE_INFINITY), [10_000, 20]);
  t.deepEqual(await stopOf(deleted, 6_000, Number.POSITIVE_INFINITY), [3_000, 3]);
});

test('hostNetwork pods and pods that are not being deleted do not wait for the ingress proxy', async (t) => {
  const onMachine = { ...deleted, spec: { ...deleted.spec, hostNetwork: true } };
  for (const pod of [{ ...deleted, metadata: { name: 'web' } }, onMachine])
    t.deepEqual(await stopOf(pod, 30_000, Number.POSITIVE_INFINITY), [0, 30]);
});

import test from 'ava';
import { PodTasks } from '../../../../node-agent/pod/pod-tasks.js';
import { MountedVolumes } from '../../../../node-agent/pod/mounted-volumes.js';
import { PodRecord } from '../../../../node-agent/pod/pod-record.js';
import type { PodServices } from '../../../../node-agent/pod/pod-services.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

/** Creates volumes whose writes stay pending until the test completes them. */
function start() {
  const clock = new ManualClock();
  const writings: { end(nextMs?: number): void; fail(): void }[] = [];
  const write = () =>
    new Promise<number | undefined>((resolve, reject) => {
      writings.push({ end: resolve, fail: () => reject(new Error('no answer')) });
    });
  const services = { clock, event: () => {}, volumes: { prepare: async () => new Map(), refresh: write } };
  const probes = { started: () => true, ready: () => true };
  const host = { pod: { metadata: { namespace: 'default', name: 'web' }, spec: { containers: [] } }, stopped: false };
  const chores = new PodTasks({ clock, wake: () => {}, onFailed: () => {} });
  const volumes = new MountedVolumes(
    services as unknown as PodServices,
    host as never,
    new PodRecord(clock, probes),
    chores,
  );
  return { clock, writings, volumes };
}

test('changes during a volume write cause exactly one more write', async (t) => {
  const { writings, volumes } = start();
  await volumes.prepare();
  volumes.refresh();
  volumes.refresh();
  volumes.refresh();
  t.is(writings.length, 1);
  writings[0]!.end();
  await settle();
  t.is(writings.length, 2);
  writings[1]!.end();
  await settle();
  t.is(writings.length, 2);
});

test('volumes are rewritten when a token is due for renewal, and a minute after a failure', async (t) => {
  const { clock, writings, volumes } = start();
  await volumes.prepare();
  volumes.refresh();
  writings[0]!.end(10_000);
  await clock.advance(10_000);
  t.is(writings.length, 2);
  writings[1]!.fail();
  await clock.advance(59_000);
  t.is(writings.length, 2);
  await clock.advance(1_000);
  t.is(writings.length, 3);
  volumes.stop();
});

/**
 * Runs Kubernetes' test CSI driver with the standard sidecars on a real node. Volumes are provisioned, attached,
 * mounted, expanded and deleted, and Troupe is killed at each step of mounting and unmounting.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { startTroupe } from '../../../harness/cluster/troupe-process.js';
import { until } from '../../../harness/deadlines.js';
import { check, claim, isGone, KUBELET, startDriver, user, volumeOf } from './driver-pods.js';

const mountsOf = (volume: string): number =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .filter((line) => line.split(' ')[4]?.includes(`/kubernetes.io~csi/${volume}/`)).length;

check('CSI sidecars provision, attach, expand and delete volumes, and crashes lose or leak no mounts', async (t) => {
  const troupe = await startTroupe(t, { runtime: 'docker' });
  const k = troupe.kubectl;
  const driver = await startDriver(t, troupe, 'attached');

  await k.apply(claim('steady'), user('steady'));
  await k.ok('wait --for=condition=Ready pod/steady --timeout=90s');
  await k.ok(['exec', 'steady', '--', 'sh', '-c', 'echo kept > /disk/file']);
  const steady = await volumeOf(k, 'steady');
  const [{ status }] = (await k.get('volumeattachments')).items;
  t.like(status, { attached: true });

  await k.ok(['patch', 'pvc', 'steady', '-p', '{"spec":{"resources":{"requests":{"storage":"200Gi"}}}}']);
  await until(
    () => k.ok('get pvc steady -o jsonpath={.status.capacity.storage}'),
    (size) => size === '200Gi',
    90_000,
  );
  t.true(driver.calls.includes('expand'));

  /** Kills and restarts Troupe when the driver reaches `point`. */
  const killedAt = async (point: string, act: () => Promise<unknown>) => {
    const reached = Promise.withResolvers<void>();
    const restarted = Promise.withResolvers<void>();
    driver.hooks.at = (now) => {
      if (now !== point) return;
      reached.resolve();
      return restarted.promise;
    };
    await act();
    await reached.promise;
    driver.hooks.at = undefined as never;
    await troupe.crash();
    restarted.resolve();
    t.deepEqual([await k.ok('exec steady -- cat /disk/file'), mountsOf(steady)], ['kept\n', 1], point);
  };
  for (const point of ['stage before', 'stage after', 'publish before', 'publish after']) {
    await killedAt(point, () => k.apply(claim('guest'), user('guest')));
    await k.ok('wait --for=condition=Ready pod/guest --timeout=90s');
    const volume = await volumeOf(k, 'guest');
    t.is(await k.ok('exec guest -- cat /disk/name'), volume);
    t.is(mountsOf(volume), 1, point);
    const back = point.replace(/(stage|publish)/, 'un$1');
    await killedAt(back, () => k.ok('delete pod guest --wait=false'));
    await isGone(k, 'pod guest --ignore-not-found');
    t.is(mountsOf(volume), 0, back);
    await k.ok('delete pvc guest --timeout=60s');
    await isGone(k, `pv ${volume} --ignore-not-found`);
  }
  await k.ok('delete pod steady --timeout=60s');
  await isGone(k, 'volumeattachments');
  await k.ok('delete pvc steady --timeout=60s');
  await isGone(k, `pv ${steady} --ignore-not-found`);
  t.deepEqual(readdirSync(path.join(KUBELET, 'pods')), []);
});

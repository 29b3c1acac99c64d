/**
 * Troupe run by a non-root user with access to Docker, as for members of the group `docker`. The pods' volumes need
 * file operations that only root can perform.
 */
import { chownSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { until } from '../../harness/deadlines.js';
import { aConfigMap, aPod } from '../../harness/fixtures/a-workload.js';
import { engineForGroup } from '../../harness/cluster/engine-proxy.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { whyNotReadable } from '../../harness/cluster/other-users.js';
import { type ProcessOwner, runTroupe, startTroupe, TroupeProcess } from '../../harness/cluster/troupe-process.js';

const user = { uid: 65_432, gid: 65_433 };

const why =
  (process.getuid?.() === 0 ? undefined : 'only root can start processes of another user') ??
  (await findSkipReason({ runtime: 'docker' })) ??
  whyNotReadable();
const check = why ? test.skip : test.serial;

/**
 * Creates a directory owned by the user, with an engine socket that the group `gid` can access (by default the user's).
 */
async function aUser(t: ExecutionContext, gid = user.gid): Promise<{ data: string; socket: string; as: ProcessOwner }> {
  const home = mkdtempSync(path.join(tmpdir(), 'troupe-user-'));
  t.teardown(() => rmSync(home, { recursive: true, force: true }));
  chownSync(home, user.uid, user.gid);
  const data = path.join(home, 'data');
  mkdirSync(data);
  chownSync(data, user.uid, user.gid);
  const socket = path.join(home, 'docker.sock');
  await engineForGroup(t, socket, gid);
  return { data, socket, as: { ...user, env: { DOCKER_HOST: `unix://${socket}`, HOME: home } } };
}

const sh = (script: string) => ({ image: TEST_IMAGE, command: ['sh', '-c', `${script}; sleep 1000`] });
const settings = { name: 'settings', configMap: { name: 'settings' } };
const keys = { name: 'keys', secret: { secretName: 'keys', defaultMode: 0o400 } };

const makesFiles = aPod('makes-files', {
  ...sh('mkdir -m 700 /disk/deep; echo x > /disk/deep/file; chmod 600 /disk/deep/file'),
  container: { volumeMounts: [{ name: 'work', mountPath: '/disk' }] },
  pod: { volumes: [{ name: 'work', emptyDir: {} }] },
});

const shares = aPod('shares', {
  ...sh('cat /settings/greeting /keys/word > /disk/both'),
  container: {
    volumeMounts: [
      { name: 'work', mountPath: '/disk' },
      { name: 'work', mountPath: '/part', subPath: 'a/part' },
      { name: 'settings', mountPath: '/settings' },
      { name: 'keys', mountPath: '/keys' },
    ],
  },
  pod: {
    securityContext: { runAsUser: 1_000, fsGroup: 2_000 },
    volumes: [{ name: 'work', emptyDir: {} }, settings, keys],
  },
});

const keeps = aPod('keeps', {
  ...sh('mkdir -m 700 /data/deep; echo x > /data/deep/file'),
  container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  pod: {
    securityContext: { fsGroup: 2_000 },
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  },
});

const claim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};

const remembers = aPod('remembers', {
  ...sh('echo kept > /memory/note'),
  container: { volumeMounts: [{ name: 'memory', mountPath: '/memory' }] },
  pod: { volumes: [{ name: 'memory', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } }] },
});

check(
  `root-owned files, fsGroup, subPath and memory volumes work without root, and are cleaned up${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const { data, as } = await aUser(t);
    const troupe = await startTroupe(t, { data, runtime: 'docker', as });
    const k = troupe.kubectl;
    await k.ok('create secret generic keys --from-literal=word=open');
    await k.apply(aConfigMap('settings', { greeting: 'hello ' }), makesFiles, shares, remembers, claim, keeps);
    await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
    t.is(await k.ok('exec shares -- cat /disk/both'), 'hello open');
    t.regex(await k.ok('exec shares -- ls -ldn /disk'), /^drwxrwsrwx +\d+ \d+ +2000 /);
    t.is((await k.ok('exec shares -- stat -c %g /part')).trim(), '2000');
    t.regex(await k.ok('exec remembers -- grep /memory /proc/mounts'), /^tmpfs \/memory tmpfs .*size=1024k/m);
    t.is(await k.ok('exec remembers -- cat /memory/note'), 'kept\n');
    t.regex(await k.ok('exec keeps -- ls -ldn /data'), /^drwxrwsrwx +\d+ \d+ +2000 /);
    await k.ok('delete pod makes-files shares remembers keeps --timeout=30s');
    await k.ok('delete pvc data --timeout=30s');
    await until(
      () => k.ok('get pv -o name'),
      (names) => names === '',
    );
    await runTroupe(['volume', 'purge', 'default/data', '--yes', '--data', data], as);
    for (const folder of ['pods', 'claimed-volumes']) {
      await until(
        async () => readdirSync(path.join(data, folder)),
        (left) => left.length === 0,
        60_000,
      );
    }
    await k.apply({ ...makesFiles }, remembers);
    await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
    await runTroupe(['down', '--purge', '--yes', '--data', data], as);
    t.deepEqual(readdirSync(data), ['kubectl-cache'], 'only the cache that the test created remains');
  },
);

check("port-forward reaches a pod's loopback port, and probes that time out are killed", async (t) => {
  const { data, as } = await aUser(t);
  const troupe = await startTroupe(t, { data, runtime: 'docker', as });
  const k = troupe.kubectl;
  const slow = { exec: { command: ['sleep', '777'] }, timeoutSeconds: 1, periodSeconds: 1, failureThreshold: 1_000 };
  const serves = sh('mkdir /www; echo inside > /www/word; httpd -p 127.0.0.1:8080 -h /www');
  await k.apply(aPod('alone', { ...serves, container: { livenessProbe: slow } }));
  await k.ok('wait --for=condition=Ready pod/alone --timeout=60s');
  const forward = k.start('port-forward pod/alone :8080');
  const [, port] = await forward.prints(/Forwarding from 127\.0\.0\.1:(\d+) -> 8080/);
  t.is(await (await fetch(`http://127.0.0.1:${port}/word`)).text(), 'inside\n');
  await forward.stop();
  await pause(4_000);
  const slowOnes = await k.ok(['exec', 'alone', '--', 'sh', '-c', "ps | grep -c '[s]leep 777'; true"]);
  t.true(Number(slowOnes) <= 2, `${slowOnes} probes are still running`);
});

check('an engine that the user may not access is still detected, and the start reports it', async (t) => {
  const { data, as, socket } = await aUser(t, 0);
  const { code, output } = await new TroupeProcess({ data, runtime: 'docker', as }).ended();
  t.is(code, 1);
  t.regex(
    output,
    new RegExp(`^troupe: permission denied for the Docker Engine at unix://${socket}: [^\\n]*usermod[^\\n]*\\n$`),
  );
});

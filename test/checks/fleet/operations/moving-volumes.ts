/**
 * A real pod from a `troupe up` cluster runs again after migration to a fleet, and keeps the data in its volume. Growing
 * to three control-plane nodes does not restart it.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import Docker from 'dockerode';
import { ensureTestImage } from '../../../harness/cluster/images.js';
import { noUpstream } from '../../../harness/cluster/troupe-process.js';
import { until } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { wellAgain } from '../lifecycle/machine-faults.js';
import { runClient, type Scenario } from '../../../harness/lab/scenario.js';

const [old, moved] = ['var/lib/old', 'var/lib/troupe-machine/node'];
const startMs = 120_000;

const manifests = (image: string) => `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: diary }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: writer }
spec:
  terminationGracePeriodSeconds: 1
  volumes: [{ name: diary, persistentVolumeClaim: { claimName: diary } }]
  containers:
    - name: writer
      image: ${image}
      command: [sh, -c, 'echo $UID >> /diary/starts; sleep 9999']
      env: [{ name: UID, valueFrom: { fieldRef: { fieldPath: metadata.uid } } }]
      volumeMounts: [{ name: diary, mountPath: /diary }]
`;

export const movingVolumes: Scenario = async ({ machines }, progress) => {
  const m1 = machines[0]!;
  const volumesIn = (folder: string) => readdirSync(m1.fileIn(`${folder}/claimed-volumes`));
  const startsIn = async (folder: string): Promise<readonly string[]> => {
    try {
      return (
        readFileSync(m1.fileIn(`${folder}/claimed-volumes/${volumesIn(folder)[0]}/starts`), 'utf8').match(/\S+/g) ?? []
      );
    } catch {
      return []; // The pod has not started yet.
    }
  };
  const docker = new Docker(m1.docker);
  await until(() => docker.ping().catch(() => undefined), Boolean, startMs);
  writeFileSync(m1.fileIn('var/lib/writer.yaml'), manifests(await ensureTestImage(docker)));
  await mustRunOn(m1, 'up', '--detach', '--data', `/${old}`, '--runtime', 'docker', ...noUpstream);
  await mustRunOn(m1, 'k', '--data', `/${old}`, 'create', '-f', '/var/lib/writer.yaml');
  const [uid] = await until(
    () => startsIn(old),
    (starts) => starts.length === 1,
    startMs,
  );
  await mustRunOn(m1, 'down', '--keep-pods', '--data', `/${old}`);

  await progress.step('init --from', () => mustRunOn(m1, 'init', '--from', `/${old}`));
  assert.deepEqual(
    await until(
      () => startsIn(moved),
      (starts) => starts.length > 1,
      startMs,
    ),
    [uid, uid],
  );
  assert.deepEqual(await startsIn(old), [uid]);
  const token = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control', '--uses', '2'));
  for (const machine of machines.slice(1))
    await progress.step(`join on ${machine.plan.name}`, () => mustRunOn(machine, 'join', token));
  await wellAgain(machines);
  assert.equal(await runClient(machines[2]!, 'exec', 'writer', '--', 'cat', '/diary/starts'), `${uid}\n${uid}\n`);

  await runClient(m1, 'delete', '-f', '/var/lib/writer.yaml');
  const volume = (...args: string[]) =>
    mustRunOn(m1, 'volume', ...args, '--kubeconfig', '/etc/troupe/admin.kubeconfig');
  const isInTrash = async () => volumesIn(moved).some((name) => name.startsWith('.deleted-'));
  await until(isInTrash, Boolean, startMs);
  await volume('purge', 'default/diary', '--yes');
  await until(
    async () => volumesIn(moved),
    (names) => names.length === 0,
    startMs,
  );
  await mustRunOn(m1, 'reset', '--yes');
};

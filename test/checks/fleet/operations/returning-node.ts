/**
 * A control-plane node with two volumes is lost and replaced, and one claim gets a volume elsewhere. The node returns,
 * reports its state, and joins as a worker without a reset. One volume is used again, and the other only reported.
 */
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { loadTestImage } from '../../../harness/lab/load-test-image.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { runInterrupted } from './interrupted-setup.js';
import { assertRefused } from '../../../harness/lab/machine-shell.js';
import { clientOf, create, cutPower, runClient, type Scenario, sees } from '../../../harness/lab/scenario.js';

const DATA = 'var/lib/troupe-machine';

const aClaim = (name: string): object => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
});

/** The pod adds a line to its volume at each start. */
const aPod = (name: string, image: string, node: string): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    nodeSelector: { 'kubernetes.io/hostname': node },
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }],
    containers: [
      {
        name: 'main',
        image,
        command: ['sh', '-c', 'echo started >> /data/starts; sync; sleep 9999'],
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
      },
    ],
  },
});

function countStarts(machine: LabMachine, claim: string): number {
  const [file] = globSync(machine.fileIn(`${DATA}/node/claimed-volumes/default_${claim}_*/starts`));
  return file === undefined ? 0 : readFileSync(file, 'utf8').split('\n').length - 1;
}

export const returningNode: Scenario = async (lab, progress) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  const image = await loadTestImage([m1, m2]);
  const tokenFor = async (...words: string[]): Promise<string> =>
    parseJoinToken(await mustRunOn(m1, 'machines', ...words));
  await progress.step('two control-plane nodes with volumes', async () => {
    await mustRunOn(m1, 'init');
    await mustRunOn(m2, 'join', await tokenFor('token', '--control'));
    const items = ['kept', 'moved'].flatMap((name) => [aClaim(name), aPod(name, image, 'm2')]);
    await create(m1, { apiVersion: 'v1', kind: 'List', items });
    await eventually(() => assert.deepEqual([countStarts(m2, 'kept'), countStarts(m2, 'moved')], [1, 1]));
  });
  await assertRefused(m2, /m2 is still a control-plane node/, 'join', await tokenFor('token'));

  await progress.step('m2 is replaced', async () => {
    cutPower(m2);
    await mustRunOn(m3, 'join', await tokenFor('replace', 'm2', '--abandon-volumes'), '--runtime', 'simulated');
    const volume: string = JSON.parse(await runClient(m1, 'get', 'pvc', 'moved', '-o', 'json')).spec.volumeName;
    const client = await clientOf(lab);
    const body = { spec: { persistentVolumeReclaimPolicy: 'Retain' } };
    await client.json('PATCH', `/api/v1/persistentvolumes/${volume}`, {
      body,
      contentType: 'application/merge-patch+json',
    });
    client.close();
    await runClient(m1, 'delete', 'pod', 'kept', 'moved', '--force', '--grace-period=0', '--ignore-not-found');
    await runClient(m1, 'delete', 'pvc', 'moved');
    await runClient(m1, 'delete', 'pv', volume);
    await create(m1, { apiVersion: 'v1', kind: 'List', items: [aClaim('moved'), aPod('moved', image, 'm1')] });
  });

  lab.powerOn();
  await eventually(async () =>
    assert.match(
      await mustRunOn(m2, 'status'),
      /m2 was a control-plane node.*\n.*no longer part of the cluster.* join/,
    ),
  );
  const token = await tokenFor('token');
  await assertRefused(m2, /add --data \/var\/lib\/troupe-machine/, 'join', token, '--data', '/var/lib/other');
  await mustRunOn(m2, 'join', token, '--dry-run');
  assert.ok(existsSync(m2.fileIn('etc/troupe/tls/ca.key')));
  const [kept, moved] = [countStarts(m2, 'kept'), countStarts(m2, 'moved')];
  await progress.step('m2 joins as a worker', () => runInterrupted(m2, ['join', token]));
  await sees(m1, ['m1 control', 'm3 control', 'm2 pods']);
  assert.match(await mustRunOn(m2, 'status'), /m2 is a worker in cluster troupe\.\n$/);
  assert.ok(!existsSync(m2.fileIn('etc/troupe/tls/ca.key')));
  for (const old of [
    `${DATA}/former-control-plane/*/redis/appendonlydir`,
    'etc/troupe/former-control-plane/*/tls/ca.key',
  ])
    assert.equal(globSync(m2.fileIn(old)).length, 1, old);

  await create(m1, aPod('kept', image, 'm2'));
  await eventually(() => assert.deepEqual([countStarts(m2, 'kept'), countStarts(m1, 'moved')], [kept + 1, 1]));
  await eventually(async () => {
    const { stdout } = await runOn(m1, 'problems', '--kubeconfig', '/etc/troupe/admin.kubeconfig');
    assert.match(stdout, /Their claims were default\/moved\./);
  });
  assert.equal(countStarts(m2, 'moved'), moved);
  await mustRunOn(m2, 'reset', '--yes');
  assert.ok(!existsSync(m2.fileIn(DATA)));
};

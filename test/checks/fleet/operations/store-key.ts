/**
 * A fleet of the last release has its Secrets encrypted by `upgrade finish`, on all replicas, and a local snapshot
 * restores it. TROUPE_TEST_RELEASE selects another commit or a built checkout.
 */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { listSnapshots } from '../../../../fleet/snapshots/local-snapshots.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { buildOf, ownRoot } from '../../../harness/checkout.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { create, runClient, type Scenario, sees, simulated } from '../../../harness/lab/scenario.js';
import { LAST_RELEASE } from '../../../harness/releases/release.js';
import { run } from './released-upgrade.js';

const DATA = '/var/lib/troupe-machine';
/** Redis' compression leaves it intact, because nothing in it repeats. */
const MARKER = 'q8Zk3Vw1Xr7Jm5Lp0Ty9Bn2Hd4Fs6GcA';

const aSecret = (name: string) => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, data: { value: MARKER } });

const plainFilesOf = (machine: LabMachine): string =>
  shell(machine, `grep -rlsF ${MARKER.slice(4, -4)} ${DATA} /etc/troupe --exclude-dir programs || :`);

async function assertReads(machine: LabMachine, name: string): Promise<void> {
  assert.equal(JSON.parse(await runClient(machine, 'get', 'secret', name, '-o', 'json')).data.value, MARKER);
}

export const storeKey: Scenario = async (lab, progress) => {
  const released = buildOf(process.env['TROUPE_TEST_RELEASE'] ?? LAST_RELEASE, (text) => progress.print(text));
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  await progress.step('the release creates the fleet', async () => {
    await run(released, m1, 'init', ...simulated);
    await create(m1, aSecret('before'));
    const token = parseJoinToken(await run(released, m1, 'machines', 'token', '--control'));
    await run(released, m2, 'join', token, ...simulated);
    await sees(m1, ['m1 control', 'm2 control']);
  });

  await progress.step('upgrade', async () => {
    for (const machine of [m2, m1]) await run(ownRoot, machine, 'upgrade');
    await create(m2, aSecret('during'));
    for (const machine of [m1, m2]) await eventually(() => assert.notEqual(plainFilesOf(machine), ''));
    assert.match(await mustRunOn(m2, 'upgrade', 'finish'), /Its Secrets are encrypted/);
    await create(m1, aSecret('after'));
    for (const machine of [m1, m2]) {
      assert.equal(plainFilesOf(machine), '');
      assert.match(await mustRunOn(machine, 'backup', 'snapshots'), / upgrade /);
      for (const name of ['before', 'during', 'after']) await assertReads(machine, name);
    }
  });

  await progress.step('replaced and deleted keys are restored', async () => {
    const readKeys = (): string => shell(m1, 'cd /etc/troupe; cat store.key tls/ca.key redis-admin.password');
    const keys = readKeys();
    const replace = 'head -c 32 /dev/urandom | base64 > /etc/troupe/store.key';
    shell(m1, `${replace}; rm /etc/troupe/tls/ca.key /etc/troupe/redis-admin.password`);
    await eventually(() => assert.equal(readKeys(), keys));
    shell(m1, replace); // The snapshot below must have the right key, whichever process restores it.
  });

  await progress.step('a snapshot is restored on a new machine', async () => {
    await mustRunOn(m1, 'backup', 'snapshot');
    copyFileSync(listSnapshots(m1.fileIn(DATA.slice(1))).at(-1)!.file, m3.fileIn('var/lib/snapshot'));
    copyFileSync(m2.fileIn('etc/troupe/store.key'), m3.fileIn('var/lib/store.key'));
    for (const machine of [m2, m1]) await mustRunOn(machine, 'reset', '--yes');
    const restore = ['restore', '/var/lib/snapshot', ...simulated];
    await assertRefused(m3, /add --key-file with the cluster's store\.key/, ...restore);
    await mustRunOn(m3, ...restore, '--key-file', '/var/lib/store.key');
    for (const name of ['before', 'after']) await assertReads(m3, name);
    assert.equal(plainFilesOf(m3), '');
  });
};

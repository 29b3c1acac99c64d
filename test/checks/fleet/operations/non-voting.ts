/** A non-voting control-plane node joins, serves the API, follows the operator's procedures, and is removed. */
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { anotherVersion } from '../../../harness/lab/another-version.js';
import { mustRunOn, parseJoinToken, runOn, runVersionOn } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { cutPower, runClient, type Scenario, sees, simulated } from '../../../harness/lab/scenario.js';

const DATA = 'var/lib/troupe-machine';
const BACKUP = 'var/lib/cluster.backup';
const OWN = ['host m2', 'host m2.2', 'gateway m2'];

/** The hosts and gateways of m2 that are connected to the store. */
async function connectedProcesses(voter: LabMachine): Promise<readonly string[]> {
  const lines = (await mustRunOn(voter, 'upgrade', 'status')).matchAll(/^(host|gateway) +(m2\S*)/gm);
  return [...lines].map(([, role, name]) => `${role} ${name}`);
}

const apiEndpoints = async (voter: LabMachine): Promise<readonly string[]> =>
  JSON.parse(await runClient(voter, 'get', 'endpoints', 'kubernetes', '-o', 'json')).subsets[0].addresses.map(
    ({ ip }: { ip: string }) => ip,
  );

/** Creates a ConfigMap through the machine's own gateway, at the machine's address. */
async function writeThrough(machine: LabMachine, name: string): Promise<void> {
  const own = `s|server: .*|server: https://${machine.plan.address}:6443|`;
  shell(machine, `sed '${own}' /etc/troupe/admin.kubeconfig > /var/lib/own.kubeconfig`);
  writeFileSync(
    machine.fileIn('var/lib/own.json'),
    JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }),
  );
  await mustRunOn(machine, 'k', '--kubeconfig', '/var/lib/own.kubeconfig', 'create', '-f', '/var/lib/own.json');
}

export const nonVoting: Scenario = async (lab, progress) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  const workerToken = parseJoinToken(await mustRunOn(m1, 'init', ...simulated));
  await progress.step('join', async () => {
    await assertRefused(m2, /--hosts requires a token from/, 'join', workerToken, '--hosts', '2');
    const token = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--non-voting'));
    await mustRunOn(m2, 'join', token, '--hosts', '2', ...simulated);
    await sees(m1, ['m1 control', 'm2 non-voting']);
    assert.deepEqual(await connectedProcesses(m1), OWN);
    const servers = ['redis', 'nats', 'voter', 'keeper'];
    assert.deepEqual(
      readdirSync(m2.fileIn(DATA)).filter((name) => servers.includes(name)),
      [],
    );
    await writeThrough(m2, 'joined');
    await eventually(async () => assert.deepEqual(await apiEndpoints(m1), [m1.plan.address, m2.plan.address]));
    assert.match(await mustRunOn(m2, 'status'), /m2 is a non-voting control-plane node in cluster troupe\.\n$/);
    assert.match(await mustRunOn(m1, 'certs'), /API server on m2/);
    await assertRefused(m2, /m2 is a non-voting control-plane node: run this command on m1/, 'backup', `/${BACKUP}`);
    await assertRefused(m2, /cannot change the address of the non-voting node m2/, 'change-address');
    await assertRefused(m2, /cannot start the rollout: m2 is a non-voting/, 'upgrade', 'workers', 'start');
    await mustRunOn(m1, 'backup', `/${BACKUP}`);
  });
  await progress.step('settings', async () => {
    await mustRunOn(m1, 'settings', 'set', '--tls-san', 'api.example.com');
    assert.match(await mustRunOn(m1, 'settings'), /m2 +revision \d+, ready/);
    assert.match(await mustRunOn(m2, 'settings'), /api\.example\.com/);
  });
  await progress.step('drain and uncordon', async () => {
    await mustRunOn(m1, 'machines', 'drain', 'm2');
    assert.deepEqual([await connectedProcesses(m1), await apiEndpoints(m1)], [[], [m1.plan.address]]);
    await mustRunOn(m1, 'machines', 'uncordon', 'm2');
    await eventually(async () => assert.deepEqual(await connectedProcesses(m1), OWN));
  });
  await progress.step('upgrade', async () => {
    const { code, stderr } = await runVersionOn(anotherVersion(), m2, 'upgrade');
    assert.equal(code, 0, stderr);
    assert.deepEqual(await connectedProcesses(m1), OWN);
  });
  await progress.step('restore on another machine, which also reverts the settings', async () => {
    copyFileSync(m1.fileIn(BACKUP), m3.fileIn(BACKUP));
    cutPower(m1);
    await mustRunOn(m2, 'join', parseJoinToken(await mustRunOn(m3, 'restore', `/${BACKUP}`, ...simulated)));
    await sees(m3, ['m3 control', 'm2 non-voting']);
    await eventually(async () => assert.doesNotMatch(await mustRunOn(m2, 'settings'), /api\.example\.com/));
    await eventually(() => writeThrough(m2, 'restored'));
  });
  await progress.step('CA rotation', async () => {
    for (const step of ['begin', 'switch', 'finish']) await mustRunOn(m3, 'certs', 'rotate-ca', step);
    await writeThrough(m2, 'rotated');
  });
  await progress.step('removal and reset', async () => {
    await mustRunOn(m3, 'machines', 'remove', 'm2');
    await eventually(async () => assert.deepEqual(await connectedProcesses(m3), []));
    await eventually(async () => assert.deepEqual(await apiEndpoints(m3), [m3.plan.address]));
    await mustRunOn(m2, 'reset', '--yes');
    assert.equal(existsSync(m2.fileIn(DATA)), false);
    assert.equal((await runOn(m2, 'machines')).code, 1);
  });
};

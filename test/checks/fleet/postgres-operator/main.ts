/**
 * Three instances of PostgreSQL with synchronous replication keep every acknowledged row through an upgrade of Troupe, a
 * power failure and a drain. TROUPE_TEST_RELEASE selects the commit or built checkout that the upgrade starts from.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import path from 'node:path';
import Docker from 'dockerode';
import { Progress } from '../../../../server/process/progress.js';
import { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { selectParts } from '../../runner/parts.js';
import { buildOf, ownRoot } from '../../../harness/checkout.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { lastLogLines, mustRunOn, parseJoinToken, runVersionOn } from '../../../harness/lab/machine-commands.js';
import { loadStandInImages } from '../../../harness/lab/stand-in-images.js';
import { LAST_RELEASE } from '../../../harness/releases/release.js';
import { clientOf, cutPower } from '../../../harness/lab/scenario.js';
import { patiently } from '../../../harness/addons/addon-lab.js';
import { createDatabase, instancesOf, primaryOf, waitUntilHealthy } from '../../../harness/addons/postgres-database.js';
import { installOperator, obtainImages } from '../../../harness/addons/postgres-operator.js';
import { assertEveryInstanceHas, longestOutageMs, startWriter, waitForWrite } from './writer.js';

/** The Cluster of docs/guides/storage.md. */
const REPLICATED = {
  instances: 3,
  affinity: { podAntiAffinityType: 'required' },
  postgresql: { synchronous: { method: 'any', number: 1 } },
};
/** The operator and the writer run on the control-plane node, and each instance on a worker. */
const ON_CONTROL_PLANE = {
  nodeSelector: { 'kubernetes.io/hostname': 'm1' },
  tolerations: [{ key: 'dedicated', operator: 'Exists' }],
};
const DISRUPTIONS: Readonly<Record<string, () => Promise<void>>> = { upgrade, 'power-failure': powerFailure, drain };

const progress = new Progress();
const parts = selectParts(Object.keys(DISRUPTIONS), process.argv.slice(2));
const images = await obtainImages(progress);
const firstVersion = parts.includes('upgrade')
  ? buildOf(process.env['TROUPE_TEST_RELEASE'] ?? LAST_RELEASE, (text) => progress.print(text))
  : ownRoot;
const lab = await BareLab.start({ machines: 4, hasEngine: true, onPowerChange() {} });
const [control, ...workers] = lab.machines as [LabMachine, ...LabMachine[]];
const k = new KubectlSession(path.join(lab.directory, 'admin.kubeconfig'), 'default');

async function createFleet(): Promise<void> {
  const run = async (machine: LabMachine, ...words: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runVersionOn(firstVersion, machine, ...words);
    assert.equal(code, 0, `${machine.plan.name}: troupe ${words[0]}: ${stdout}${stderr}`);
    return stdout;
  };
  // Names outside the cluster resolve nowhere, and the machines share a disk that others may have filled.
  const node = ['--runtime=docker', '--dns-upstream=127.0.0.1:5353', '--eviction-hard=nodefs.available<1Gi'];
  await run(control, 'init', ...node);
  const token = parseJoinToken(await run(control, 'machines', 'token', '--uses=3'));
  await Promise.all(workers.map((worker) => run(worker, 'join', token, ...node)));
  (await clientOf(lab)).close();
  await k.ok('taint node m1 dedicated=api:NoSchedule');
}

async function upgrade(): Promise<void> {
  const containers = async () => (await instancesOf(k)).map(({ status }) => status.containerStatuses[0].containerID);
  const before = [await primaryOf(k), await containers()];
  for (const machine of lab.machines) assert.doesNotMatch(await mustRunOn(machine, 'upgrade'), /already runs/);
  await mustRunOn(control, 'upgrade', 'finish');
  await waitUntilHealthy(k);
  assert.deepEqual([await primaryOf(k), await containers()], before, 'the upgrade caused a failover or a restart');
}

/** Returns the primary's machine once `remove` has taken it away and another instance accepts writes. */
async function losePrimary(remove: (machine: LabMachine) => unknown): Promise<LabMachine> {
  const { metadata, spec } = await k.get(`pod ${await primaryOf(k)}`);
  const machine = workers.find(({ plan }) => plan.name === spec.nodeName)!;
  await remove(machine);
  await patiently(async () => assert.notEqual(await primaryOf(k), metadata.name));
  await waitForWrite(k);
  return machine;
}

async function powerFailure(): Promise<void> {
  (await losePrimary(cutPower)).powerOn();
}

async function drain(): Promise<void> {
  const { name } = (await losePrimary(({ plan }) => mustRunOn(control, 'machines', 'drain', plan.name))).plan;
  assert.ok((await instancesOf(k)).every(({ spec }) => spec.nodeName !== name));
  await mustRunOn(control, 'machines', 'uncordon', name);
}

try {
  await lab.ready();
  for (const { docker } of lab.machines) await patiently(() => new Docker(docker).ping());
  await progress.step('Loading images', () => loadStandInImages(images, lab.machines, 'docker', progress));
  await progress.step('Creating a fleet of four machines', createFleet);
  await progress.step('Installing CloudNativePG', () => installOperator(k, ON_CONTROL_PLANE));
  await progress.step('Creating three instances', () => createDatabase(k, REPLICATED));
  await startWriter(k, ON_CONTROL_PLANE);
  let rows = await waitForWrite(k);
  for (const part of parts) {
    const before = rows;
    await progress.step(part, () => DISRUPTIONS[part]!().then(() => waitUntilHealthy(k)));
    rows = await waitForWrite(k);
    assert.deepEqual(rows.slice(0, before.length), before, "the writer's log is incomplete");
    await assertEveryInstanceHas(k, rows);
    const seconds = (longestOutageMs(rows.slice(before.length - 1)) / 1_000).toFixed(1);
    progress.print(
      `${part}: every instance has all ${rows.length} acknowledged rows; longest write outage: ${seconds} s`,
    );
  }
} catch (error) {
  for (const line of ['get nodes,pods -A -o wide', 'events', 'logs -l cnpg.io/cluster=db --prefix'])
    if (existsSync(k.kubeconfig)) progress.print((await k.run(line)).stdout);
  progress.print(lastLogLines(lab.machines));
  throw error;
} finally {
  await lab.stop();
}

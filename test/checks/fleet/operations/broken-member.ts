/** A control-plane node has a fault that it cannot repair. Every command and report gives the same answer. */
import assert from 'node:assert/strict';
import type { MachineList, MachineSummary } from '../../../../schemas/fleet/machine-summary.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, runOn } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { clientOf, createThreeControlPlaneNodes, type Scenario } from '../../../harness/lab/scenario.js';

const REASON = /etcd on m2 does not respond/;
const BLOCK_ETCD = `nft 'add table ip broken; add chain ip broken in { type filter hook input priority -10; }; add rule ip broken in tcp dport 12379 reject with tcp reset'`;

const verdictsIn = (rows: readonly MachineSummary[]): string => rows.map(({ loss }) => loss?.verdict).join();

const waitUntilWhole = (machine: LabMachine): Promise<void> =>
  eventually(async () => assert.match(await mustRunOn(machine, 'status'), /tolerates the loss of any one/));

export const brokenMember: Scenario = async (lab, progress) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  await createThreeControlPlaneNodes(lab, progress);
  const client = await clientOf(lab);
  const published = async (): Promise<string> =>
    verdictsIn((await client.get<MachineList>('/troupe/v1/machines')).machines);
  await waitUntilWhole(m1);
  await eventually(async () => assert.equal(await published(), 'safe,safe,safe'));

  shell(m2, BLOCK_ETCD);
  assert.equal(verdictsIn(JSON.parse(await mustRunOn(m1, 'machines', '-o', 'json'))), 'unsafe,safe,unsafe');
  assert.match(await mustRunOn(m1, 'status'), /Losing m3 is unsafe: .*etcd on m2/);
  const { stdout, code } = await runOn(m2, 'doctor');
  assert.match(stdout, /^bad +processes: etcd on m2 does not respond/m);
  assert.match(stdout, /high availability: the cluster cannot tolerate another failure, so do not switch off m1 or m3/);
  assert.equal(code, 1);
  for (const command of ['drain', 'replace']) await assertRefused(m1, REASON, 'machines', command, 'm3');
  const reset = await runOn(m1, 'reset', '--dry-run');
  assert.match(reset.stdout + reset.stderr, REASON);
  await eventually(async () => assert.equal(await published(), 'unsafe,safe,unsafe'));
  await eventually(async () => {
    const problems = await runOn(m1, 'problems', '-o', 'json', '--kubeconfig', '/etc/troupe/admin.kubeconfig');
    assert.match(problems.stdout, /"ControlPlaneDegraded"/);
    assert.match(problems.stdout, REASON);
  });

  client.close();
  await mustRunOn(m1, 'machines', 'replace', 'm2');
  await mustRunOn(m1, 'machines', 'drain', 'm2');
  shell(m2, 'nft delete table ip broken');
  await mustRunOn(m1, 'machines', 'uncordon', 'm2');
  await waitUntilWhole(m1);
};

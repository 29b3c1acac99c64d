/** All three control-plane nodes lose power under load. Each pair then returns, in each order, without the third. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { Progress } from '../../../../server/process/progress.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { runOn } from '../../../harness/lab/machine-commands.js';
import { wellAgain } from '../lifecycle/machine-faults.js';
import { Ledger } from './ledger.js';
import { createThreeControlPlaneNodes, type Scenario } from '../../../harness/lab/scenario.js';
import { switchOff, switchOn } from './verdicts.js';

const RESUMES_MS = 120_000;
const BOOT_GAP_MS = 8_000;
/** The first and the second to boot. 0 is the last primary. */
const ORDERS = [
  [1, 2],
  [2, 1],
  [0, 1],
  [1, 0],
  [0, 2],
  [2, 0],
] as const;

export const powerFailures: Scenario = async (lab, progress) => {
  const machines = lab.machines.slice(0, 3);
  await createThreeControlPlaneNodes(lab, progress);
  const ledger = new Ledger(lab, machines);
  try {
    for (const order of ORDERS) {
      await ledger.waitUntilWhole();
      const primary = await wellAgain(machines);
      const ranked = [primary, ...machines.filter((machine) => machine !== primary)];
      const pair = order.map((rank) => ranked[rank]!);
      const title = `${pair.map(({ plan }) => plan.name).join(', then ')}; ${primary.plan.name} was the primary`;
      await progress.step(title, async () => {
        assert.ok(await ledger.isWritable(primary, RESUMES_MS));
        await switchOff(...machines);
        await bootPair(pair, primary, progress);
        for (const machine of pair) assert.ok(await ledger.isWritable(machine, RESUMES_MS), 'writes do not resume');
        await ledger.assertNothingLost(pair[0]!);
        await switchOn(machines.find((machine) => !pair.includes(machine))!);
      });
    }
    await ledger.waitUntilWhole();
    await ledger.assertNothingLost(machines[0]!);
  } finally {
    ledger.stop();
  }
};

async function bootPair(
  [first, second]: readonly LabMachine[],
  primary: LabMachine,
  progress: Progress,
): Promise<void> {
  await switchOn(first!);
  await pause(BOOT_GAP_MS);
  await assertStatusSays(first!, /etcd needs two of the three control-plane nodes/);
  await switchOn(second!);
  if (first === primary || second === primary) return;
  await assertStatusSays(second!, new RegExp(`waiting for ${primary.plan.name}, because .* store recover`));
  const backup = await runOn(first!, 'backup', '/var/lib/without-api.backup');
  assert.equal(backup.code, 0, backup.stderr);
  assert.match(backup.stderr, /this is a backup of the replica on/);
  const recovery = await runOn(first!, 'store', 'recover', '--yes');
  progress.print(recovery.stderr + recovery.stdout);
  assert.equal(recovery.code, 0);
  assert.match(recovery.stderr, /Compared the copies.*\(the newest\).*has all of them.*none is reset/s);
}

const assertStatusSays = (machine: LabMachine, words: RegExp): Promise<void> =>
  eventually(async () => assert.match((await runOn(machine, 'status')).stdout, words));

/** Follows the manual from three empty machines to an application, with simulated containers, and loses a machine. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import type { LabMachine } from '../../tools/lab/lab-machine.js';
import { mustRunOn, runOn } from '../harness/machine-commands.js';
import { promptedCommandsOf } from '../harness/manual.js';
import { eventually, shell } from './machine-shell.js';
import { Terminals } from './manual.js';
import { cutPower, runClient, type Scenario, sees, write } from './scenario.js';

export const threeMachines: Scenario = async (lab, progress) => {
  const [m1, m2, m3, laptop] = lab.machines as [LabMachine, LabMachine, LabMachine, LabMachine];
  const terminals = new Terminals(lab);
  const follow = (heading: string): Promise<void> =>
    progress.step(heading, () =>
      terminals.run(
        promptedCommandsOf('getting-started/three-machines.md', heading).map(({ machine, command }) => ({
          machine,
          command: command.replace(/^troupe (init|join).*/, '$& --runtime simulated'),
        })),
      ),
    );
  await follow('Create the cluster');
  await sees(m1, ['m1 control', 'm2 control', 'm3 control']);
  await follow('Deploy the application');
  const nodes = await runClient(m1, 'get', 'pods', '-o', 'wide');
  for (const name of ['m1', 'm2', 'm3']) assert.match(nodes, new RegExp(`Running.* ${name}-1\\b`));
  assert.match((await runOn(m2, 'doctor')).stdout, /tolerates the loss of any one control-plane node/);
  copyFileSync(m1.fileIn('etc/troupe/admin.kubeconfig'), laptop.fileIn('var/lib/admin.kubeconfig'));

  cutPower(m1);
  await eventually(() => write(m3, `after-${Date.now()}`));
  await follow('Check that it survives');
  // The kubeconfig's current context is the lost machine's.
  assert.match(
    await mustRunOn(laptop, 'k', '--kubeconfig', '/var/lib/admin.kubeconfig', 'get', 'deployments'),
    /^web /m,
  );
  await progress.step('backup without m1', () => mustRunOn(m3, 'backup', '/var/lib/cluster.backup'));

  await mustRunOn(m3, 'reset', '--yes');
  assert.doesNotMatch(shell(m3, '/usr/sbin/nft list tables'), /troupe/);
};

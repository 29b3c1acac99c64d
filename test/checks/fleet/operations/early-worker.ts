/** A worker that joined before the second and third control-plane node starts without the first one. */
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { runsPod } from '../../../harness/lab/clocks.js';
import { reboot } from '../../../harness/lab/reboot.js';
import { cutPower, simulated, type Scenario, write } from '../../../harness/lab/scenario.js';

export const earlyWorker: Scenario = async (lab, progress) => {
  const [m1, m2, m3, m4] = lab.machines as [LabMachine, LabMachine, LabMachine, LabMachine];
  await mustRunOn(m4, 'join', parseJoinToken(await mustRunOn(m1, 'init', ...simulated)), ...simulated);
  const token = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control', '--uses', '2'));
  for (const machine of [m2, m3]) await mustRunOn(machine, 'join', token, ...simulated);
  // Each of these waits until the node has a full copy of the store.
  for (const name of ['m2', 'm3']) await eventually(() => mustRunOn(m2, 'machines', 'uncordon', name));
  cutPower(m1);
  await reboot([m4]);
  let attempt = 0;
  await eventually(() => write(m2, `after-${attempt++}`));
  await progress.step('the worker runs a pod without m1', () => runsPod(m2, 'm4-1', 'without-m1'));
};

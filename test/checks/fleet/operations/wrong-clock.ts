/** A cluster recovers from a clock that was ahead or behind, after a reboot and while it runs. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { runsPod, setAhead } from '../../../harness/lab/clocks.js';
import { reboot } from '../../../harness/lab/reboot.js';
import { runClient, sees, simulated, type Scenario, write } from '../../../harness/lab/scenario.js';

export const wrongClock: Scenario = async (lab, progress) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  const works = async (pod: string) => {
    // This succeeds only after the restart that follows a renewal.
    await eventually(() => mustRunOn(m1, 'certs'));
    await sees(m1, ['m1 control', 'm2 pods']);
    await runsPod(m1, 'm2-1', pod);
    await mustRunOn(m1, 'backup', '/var/lib/cluster.backup');
  };
  setAhead(3 / 24);
  await mustRunOn(m2, 'join', parseJoinToken(await mustRunOn(m1, 'init', ...simulated)), ...simulated);
  await write(m1, 'first');
  const copied = readFileSync(m1.fileIn('etc/troupe/admin.kubeconfig'));
  await reboot([m1, m2], () => setAhead(0));
  await progress.step('init was three hours ahead', () => works('after-init'));
  writeFileSync(m1.fileIn('var/lib/copied.kubeconfig'), copied);
  const { code, stdout } = await runOn(m1, 'certs', '--kubeconfig', '/var/lib/copied.kubeconfig');
  assert.match(stdout, /client kubernetes-admin .* not yet valid/);
  assert.equal(code, 1);

  await reboot([m1], () => setAhead(300));
  await eventually(() => write(m1, 'ahead'));
  await reboot([m1, m2], () => setAhead(0));
  await progress.step('one start was 300 days ahead', () => works('after-ahead'));

  await reboot([m1], () => setAhead(-3_000));
  await eventually(() => write(m1, 'behind'));
  setAhead(0);
  await progress.step('the clock was eight years behind and is set without a reboot', () => works('after-behind'));

  // The first node appears to have joined in the future, but must still keep the Redis primary.
  await mustRunOn(m3, 'join', parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control')), ...simulated);
  await sees(m1, ['m1 control', 'm3 control', 'm2 pods']);
  assert.match(await runClient(m3, 'get', 'configmaps', '-o', 'name'), /configmap\/first/);
};

/**
 * Two of three control-plane nodes are lost. The third recovers alone, and the others join again: one after a
 * reset, and one without.
 */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import {
  runClient,
  cutPower,
  waitForLog,
  sees,
  simulated,
  type Scenario,
  createThreeControlPlaneNodes,
  write,
} from '../../../harness/lab/scenario.js';

export const recovery: Scenario = async (lab, progress) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  await createThreeControlPlaneNodes(lab, progress);
  await write(m1, 'before');
  assert.match(
    (await runOn(m3, 'store', 'recover', '--yes')).stderr,
    /recovery is not needed: m\d runs the Redis primary, and a replica confirms its writes/,
  );
  await pause(2_000);
  for (const machine of [m1, m2]) cutPower(machine);
  assert.match((await runOn(m3, 'store', 'recover')).stderr, /m1 and m2 are not responding.*\n.*no changes were made/s);
  await progress.step('store recover', () => mustRunOn(m3, 'store', 'recover', '--yes'));
  await sees(m3, ['m3 control']);
  assert.match(await runClient(m3, 'get', 'configmaps', '-o', 'name'), /configmap\/before/);

  lab.powerOn();
  for (const machine of [m1, m2])
    await waitForLog(machine, /m3 reports that this node is no longer part of the cluster/);
  const token = parseJoinToken(await mustRunOn(m3, 'machines', 'token', '--control', '--uses', '2'));
  await mustRunOn(m2, 'reset', '--yes');
  for (const machine of [m1, m2]) await mustRunOn(machine, 'join', token, ...simulated);
  await sees(m3, ['m3 control', 'm1 control', 'm2 control']);
  assert.match(await runClient(m1, 'get', 'configmaps', '-o', 'name'), /configmap\/before/);
};

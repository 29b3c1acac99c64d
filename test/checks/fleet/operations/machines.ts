/**
 * Under continuous writes, one control-plane node is drained and powered off, and another is lost and replaced by a
 * machine with the same name.
 */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { Writer } from '../lifecycle/writer.js';
import {
  clientOf,
  cutPower,
  waitForLog,
  sees,
  simulated,
  type Scenario,
  createThreeControlPlaneNodes,
} from '../../../harness/lab/scenario.js';

export const machines: Scenario = async (lab, progress) => {
  const [m1, m2, m3, m4] = lab.machines as [LabMachine, LabMachine, LabMachine, LabMachine];
  await createThreeControlPlaneNodes(lab, progress);
  const client = await clientOf(lab);
  const writer = new Writer(client);
  const look = async (title: string) => {
    const { written, lost, pauseMs } = await writer.look();
    progress.print(`  ${title}: ${written} writes acknowledged, the longest pause was ${pauseMs} ms`);
    assert.deepEqual(lost, []);
  };

  copyFileSync(m1.fileIn('etc/troupe/admin.kubeconfig'), m4.fileIn('var/lib/admin.kubeconfig'));
  const fromOutside = await runOn(m4, 'machines', 'drain', 'm1', '--kubeconfig', '/var/lib/admin.kubeconfig');
  assert.match(fromOutside.stderr, /must run on a control-plane node: use one of m1, m2, m3/);
  // One of these nodes runs the Redis primary rather than a replica.
  for (const name of ['m1', 'm2', 'm3']) await mustRunOn(m2, 'machines', 'uncordon', name);

  await mustRunOn(m2, 'machine', 'drain', 'm1');
  assert.match(
    (await runOn(m2, 'machines', 'drain', 'm3')).stderr,
    /m1 is already drained, and only one control-plane node/,
  );
  await look('m1 drained');
  cutPower(m1);
  await look('m1 off');
  lab.powerOn();
  await sees(m2, ['m1 control', 'm2 control', 'm3 control']);
  await mustRunOn(m2, 'machines', 'uncordon', 'm1');

  cutPower(m2);
  await look('m2 lost');
  assert.match(
    (await runOn(m3, 'machines', 'drain', 'm1')).stderr,
    /cannot take m1 out of service: m2 is not responding/,
  );
  const token = parseJoinToken(await mustRunOn(m3, 'machines', 'replace', 'm2'));
  await progress.step('join in the place of m2', () => mustRunOn(m4, 'join', token, '--name', 'm2', ...simulated));
  await sees(m3, ['m1 control', 'm3 control', 'm2 control']);
  await look('m2 replaced');
  lab.powerOn();
  await waitForLog(m2, /reports that this node is no longer part of the cluster/);
  await mustRunOn(m2, 'reset', '--yes');
  assert.match((await runOn(m2, 'join', token, ...simulated)).stderr, /the token was already used by m2/);
  cutPower(m3);
  await look('m3 off, so that m4 has to vote');
  await writer.end();
  client.close();
};

/** Under continuous writes, three control-plane nodes are upgraded and one is rolled back. */
import assert from 'node:assert/strict';
import { anotherVersion } from '../../../harness/lab/another-version.js';
import { mustRunOn, runVersionOn } from '../../../harness/lab/machine-commands.js';
import { Writer } from '../lifecycle/writer.js';
import { clientOf, sees, type Scenario, createThreeControlPlaneNodes } from '../../../harness/lab/scenario.js';

export const upgrades: Scenario = async (lab, progress) => {
  const next = anotherVersion();
  await createThreeControlPlaneNodes(lab, progress);
  const client = await clientOf(lab);
  const writer = new Writer(client);
  const look = async (title: string) => {
    await sees(lab.machines[0]!, ['m1 control', 'm2 control', 'm3 control']);
    const { written, lost, pauseMs } = await writer.look();
    progress.print(`  ${title}: ${written} writes acknowledged, the longest pause was ${pauseMs} ms`);
    assert.deepEqual(lost, []);
  };
  // Use root's umask on hardened machines. The commands inherit it.
  const umask = process.umask(0o077);
  for (const machine of lab.machines.slice(0, 3)) {
    const { name } = machine.plan;
    const { code, stderr } = await progress.step(`upgrade on ${name}`, () => runVersionOn(next, machine, 'upgrade'));
    assert.equal(code, 0, stderr);
    assert.match((await runVersionOn(next, machine, 'upgrade')).stderr, /already runs \S+/);
    await look(`${name} upgraded`);
  }
  process.umask(umask);
  await progress.step('m2 goes back', () => mustRunOn(lab.machines[1]!, 'upgrade', 'back'));
  await look('m2 went back');
  await writer.end();
  client.close();
};

/** The control-plane node that started a rollout loses power while a worker downloads. The other two finish it. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken } from '../../../../harness/lab/machine-commands.js';
import { createThreeControlPlaneNodes, cutPower, simulated } from '../../../../harness/lab/scenario.js';
import type { EdgeScenario } from '../edge-lab.js';
import { dataOf, selectedOn, startRollout, versionOf, waitForRollout, waitUntil } from '../rollout-checks.js';

const countParts = (machine: LabMachine, isPartial: boolean): number =>
  globSync(`${dataOf(machine)}/programs/packages/*/*`).filter((file) => file.endsWith('.partial') === isPartial).length;

export const scenario: EdgeScenario = {
  hubMachines: 3,
  remoteMachines: 1,
  hasEngine: false,
  async run({ lab, hub, remote, uplink, progress }) {
    const [worker, others] = [remote[0]!, lab.machines.slice(1, 3)];
    await createThreeControlPlaneNodes(lab, progress);
    const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token', '--site', 'shop'));
    await mustRunOn(worker, 'join', token, ...simulated);
    await uplink.set({ roundTripMs: 200, kilobitsPerSecond: 256, loss: 0.01 });
    await startRollout(versionOf('0.9.0'), hub);
    await waitUntil('the other nodes have the package', () => others.every((each) => countParts(each, false) === 2));
    await waitUntil('the worker downloads', () => countParts(worker, true) === 1);
    cutPower(hub);
    await uplink.set({ roundTripMs: 200, kilobitsPerSecond: 2_000 });
    await progress.step('the rollout completes', async () => {
      await waitUntil('the worker has switched', () => selectedOn(worker).startsWith('0.9.0-'));
      await eventually(() => mustRunOn(others[0]!, 'upgrade', 'workers'));
      const { version } = await waitForRollout(others[0]!, 'Complete m4=Upgraded');
      assert.equal(selectedOn(worker), version);
    });
  },
};

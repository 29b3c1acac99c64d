/**
 * One upgrade survives a power cut during the download, a cut link during the restart, and a power cut of both the
 * worker and the control plane during the next restart. Then a version with another Node.js hangs, and is
 * rolled back.
 */
import assert from 'node:assert/strict';
import { globSync, statSync } from 'node:fs';
import { readUpgradeState } from '../../../../../fleet/rollout/upgrade-state.js';
import { eventually } from '../../../../harness/deadlines.js';
import { mustRunOn } from '../../../../harness/lab/machine-commands.js';
import { runsPod } from '../../../../harness/lab/clocks.js';
import { reboot } from '../../../../harness/lab/reboot.js';
import { simulated } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';
import { dataOf, selectedOn, startRollout, versionOf, waitForRollout, waitUntil } from '../rollout-checks.js';

const LINK = { roundTripMs: 200, kilobitsPerSecond: 1_000, loss: 0.005 };

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: false,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    const worker = remote[0]!;
    const state = () => readUpgradeState(dataOf(worker));
    await uplink.set(LINK);
    await createFleet(edge, { token: ['--site', 'shop'], join: simulated });
    const old = selectedOn(worker);
    await startRollout(versionOf('0.9.0'), hub, '--timeout', '30');

    await progress.step('the download resumes after a power cut', async () => {
      const sizesOn = (data: string) => globSync(`${data}/programs/packages/*/*`).map((file) => statSync(file).size);
      const bytes = Math.min(...sizesOn(dataOf(hub)));
      await waitUntil('most is downloaded', () => sizesOn(dataOf(worker))[0]! > 0.7 * bytes);
      await reboot([worker]);
      await uplink.takeTraffic();
      await waitUntil('the new version starts', () => state().trials === 1);
      await uplink.set({ isCut: true });
      const { downBytes } = await uplink.takeTraffic();
      assert.ok(downBytes < 0.7 * bytes, `${downBytes} bytes were received for the rest of ${bytes}`);
    });

    await progress.step('a cut link rolls back without blaming the package', async () => {
      await waitUntil('it has rolled back', () => /unreachable/.test(state().reason ?? ''));
      assert.equal(selectedOn(worker), old);
      await waitForRollout(hub, 'Running m2=Restarting');
      await uplink.set(LINK);
    });

    await progress.step('the rollout survives a power cut of both machines', async () => {
      await waitUntil('the new version starts again', () => state().trials === 2);
      await reboot([hub, worker], () => assert.equal(selectedOn(worker), old));
      await eventually(() => mustRunOn(hub, 'upgrade', 'workers'));
      await waitForRollout(hub, 'Complete m2=Upgraded');
      assert.equal(state().trials, 3);
      assert.match(selectedOn(worker), /^0\.9\.0-/);
    });

    await progress.step('a version that hangs is rolled back, and not tried again', async () => {
      const hangs = versionOf('0.9.1', {
        upgrade: "Object.defineProperty(process, 'version', { value: 'v99.0.0' });",
        run: 'console.log(process.execPath); await new Promise(() => setInterval(() => {}, 1000));',
      });
      await uplink.set({});
      await uplink.takeTraffic();
      await startRollout(hangs, hub, '--timeout', '10');
      const { message } = await waitForRollout(hub, 'Halted m2=Failed');
      assert.match(
        message!,
        /rolled back to 0\.9\.0-\w+, because 0\.9\.1-\w+ is broken: it did not register within 10 s/,
      );
      assert.match(message!, /programs\/0\.9\.1-\w+\/node$/);
      assert.ok((await uplink.takeTraffic()).downBytes > 20e6, 'Node.js was not downloaded');
      await runsPod(hub, 'm2-1', 'after');
      assert.equal(state().trials, 1);
    });
  },
};

/**
 * In a site with healing, an agent of the last release holds a spare. Neither an agent that is down for a minute nor an
 * upgrade starts one. The release is built from its commit, unless RELEASED_BUILD names a built checkout.
 */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { buildOf } from '../../../../harness/checkout.js';
import { eventually } from '../../../../harness/deadlines.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { mustRunOn, parseJoinToken, runVersionOn } from '../../../../harness/lab/machine-commands.js';
import { LAST_RELEASE } from '../../../../harness/releases/release.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';
import { application, openShop, podsRunOn, waitUntilProtected } from '../healing-shop.js';
import { startRollout, versionOf, waitForRollout } from '../rollout-checks.js';
import { pidOf } from '../machine-memory.js';

export const scenario: EdgeScenario = {
  remoteMachines: 2,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, progress } = edge;
    const [current, old] = remote as [LabMachine, LabMachine];
    const released = buildOf(process.env['RELEASED_BUILD'] ?? LAST_RELEASE, (text) => progress.print(text));
    const assertNoSpareRan = async () => assert.doesNotMatch((await podsRunOn(remote, true)).join(), /-spare-/);
    await createFleet({ ...edge, remote: [current] }, { token: ['--site', 'shop'] });
    await loadTestImage(remote);
    await openShop(hub, application('till'));
    await eventually(async () => assert.equal((await podsRunOn([current])).length, 1));

    await progress.step('a released agent gets a spare', async () => {
      const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token', '--site', 'shop'));
      const { code, stderr } = await runVersionOn(released, old, 'join', token);
      assert.equal(code, 0, stderr);
      await waitUntilProtected(hub, remote, 1);
    });
    await progress.step('it keeps it through an upgrade and a rollback', async () => {
      await mustRunOn(old, 'upgrade');
      await waitUntilProtected(hub, remote, 1);
      await mustRunOn(old, 'upgrade', 'back');
      await waitUntilProtected(hub, remote, 1);
      await assertNoSpareRan();
    });
    await progress.step('an agent that is down for a minute starts no spare', async () => {
      const supervisor = pidOf(current, 'run');
      process.kill(supervisor, 'SIGSTOP');
      process.kill(pidOf(current, 'node'), 'SIGKILL');
      await pause(60_000);
      process.kill(supervisor, 'SIGCONT');
      await assertNoSpareRan();
    });
    await progress.step('an upgrade of both agents starts no spare', async () => {
      await startRollout(versionOf('0.9.0'), hub, '--max-unavailable', '2');
      await waitForRollout(hub, 'Complete m2=Upgraded m3=Upgraded');
      await waitUntilProtected(hub, remote, 1);
      await assertNoSpareRan();
    });
  },
};

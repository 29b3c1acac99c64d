/**
 * Agents of a released version serve Services under the current control plane, in a site and outside one, and a
 * rollout reports that they need a manual upgrade. The release is built from its commit, unless RELEASED_BUILD
 * names a checkout that is already built.
 */
import assert from 'node:assert/strict';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { buildOf } from '../../../../harness/checkout.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { mustRunOn, parseJoinToken, runVersionOn } from '../../../../harness/lab/machine-commands.js';
import { simulated } from '../../../../harness/lab/scenario.js';
import { type EdgeScenario } from '../edge-lab.js';
import { waitForRollout } from '../rollout-checks.js';
import { assertAnswers, assertUnknown, createWebService, runWebPod } from '../web-workloads.js';

export const scenario: EdgeScenario = {
  remoteMachines: 2,
  hasEngine: true,
  async run({ hub, remote, uplink, progress }) {
    const released = buildOf(process.env['RELEASED_BUILD'] ?? 'cc81587', (text) => progress.print(text));
    await progress.step('init', () => Promise.all([mustRunOn(hub, 'init', ...simulated), loadTestImage(remote)]));
    const join = async (machine: LabMachine, ...flags: string[]) => {
      const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token', ...flags));
      const { code, stderr } = await runVersionOn(released, machine, 'join', token);
      assert.equal(code, 0, stderr);
    };
    await progress.step('join', () => Promise.all([join(remote[0]!, '--site', 'shop'), join(remote[1]!)]));
    await uplink.set({ roundTripMs: 200, kilobitsPerSecond: 512, loss: 0.02 });
    for (const service of ['till', 'office']) await createWebService(hub, service);
    const [inSite, outside] = [await runWebPod(hub, 'till', 'm2'), await runWebPod(hub, 'till', 'm3')];
    const office = await runWebPod(hub, 'office', 'm3');
    await progress.step('each agent routes to its own endpoints', async () => {
      await assertAnswers(hub, inSite, 'till', inSite);
      await assertAnswers(hub, outside, 'till', outside);
      await assertAnswers(hub, outside, 'office', office);
      await assertUnknown(hub, inSite, 'office');
    });
    await mustRunOn(hub, 'upgrade', 'workers', 'start');
    await waitForRollout(hub, 'Running m2=Manual m3=Manual');
  },
};

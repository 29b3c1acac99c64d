/** A node of the last release works among upgraded ones, which notice its death and nothing else. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { buildOf, ownRoot } from '../../../harness/checkout.js';
import { eventually } from '../../../harness/deadlines.js';
import { parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { RequestLoad } from '../../../harness/lab/request-load.js';
import { cutPower, type Scenario, sees } from '../../../harness/lab/scenario.js';
import { BALANCER_PORT, clusterIpOf, deployWeb, loadWebImage } from '../../../harness/lab/web-cluster.js';
import { LAST_RELEASE } from '../../../harness/releases/release.js';
import { countLosses } from './false-alarms.js';
import { run } from './released-upgrade.js';

/** Longer than any time after which a neighbor counts as lost. */
const QUIET_MS = 70_000;
/** The control plane takes 20 s to withdraw the pod. */
const FAILING_MAX_MS = 10_000;

export const releasedNode: Scenario = async ({ machines }, progress) => {
  const released = buildOf(process.env['TROUPE_TEST_RELEASE'] ?? LAST_RELEASE, (text) => progress.print(text));
  const [control, upgraded, old] = machines as [LabMachine, LabMachine, LabMachine];
  await progress.step('the release creates the fleet', async () => {
    for (const machine of machines) await loadWebImage(machine);
    await run(released, control, 'init');
    const token = parseJoinToken(await run(released, control, 'machines', 'token', '--uses', '2'));
    for (const machine of [upgraded, old]) await run(released, machine, 'join', token);
    await sees(control, ['m1 control', 'm2 pods', 'm3 pods']);
    await deployWeb(machines);
  });
  await progress.step('m1 and m2 are upgraded', async () => {
    for (const machine of [control, upgraded]) await run(ownRoot, machine, 'upgrade');
  });
  const target = { name: 'web', address: await clusterIpOf(control, 'web'), port: BALANCER_PORT, deadlineMs: 2_000 };
  const [fromUpgraded, fromOld] = [new RequestLoad(upgraded.pid!, [target]), new RequestLoad(old.pid!, [target])];
  const listFailures = async (load: RequestLoad) => (await load.requests(true)).filter(({ isOk }) => !isOk);
  try {
    await progress.step('requests from both versions', () => pause(QUIET_MS));
    assert.deepEqual([await listFailures(fromUpgraded), await listFailures(fromOld)], [[], []]);
    assert.deepEqual([control, upgraded].map(countLosses), [0, 0], 'an agent lost a neighbor');
    fromOld.stop();
    cutPower(old);
    const failedMs = Date.now();
    await pause(2 * FAILING_MAX_MS);
    const lastMs = Math.max(0, ...(await listFailures(fromUpgraded)).map(({ startMs }) => startMs - failedMs));
    progress.print(`  m3 lost its power: the last failed request started after ${(lastMs / 1_000).toFixed(1)} s`);
    assert.ok(lastMs < FAILING_MAX_MS, 'the pod kept its traffic');
    await eventually(async () => assert.equal(countLosses(upgraded), 1));
  } finally {
    fromUpgraded.stop();
    fromOld.stop();
  }
};

/**
 * With three control-plane nodes, the supervisor of a site's machine uses less than 5 kB an hour, and still receives
 * changes after the control plane has rebooted.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { RARE_KEEP_ALIVE } from '../../../../../fleet/join/update-feed.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken } from '../../../../harness/lab/machine-commands.js';
import { reboot } from '../../../../harness/lab/reboot.js';
import { createThreeControlPlaneNodes, simulated } from '../../../../harness/lab/scenario.js';
import type { EdgeScenario } from '../edge-lab.js';

const BYTES_PER_HOUR_MAX = 5_000;
const IDLE_MS = RARE_KEEP_ALIVE.ms;

export const scenario: EdgeScenario = {
  hubMachines: 3,
  remoteMachines: 1,
  hasEngine: false,
  async run({ lab, hub, remote, uplink, progress }) {
    const [worker] = remote as [LabMachine];
    await uplink.set({ roundTripMs: 600, kilobitsPerSecond: 64 });
    await createThreeControlPlaneNodes(lab, progress);
    const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token', '--site', 'shop'));
    await mustRunOn(worker, 'join', token, ...simulated);
    await pause(10_000);
    await uplink.takeTraffic();
    await pause(IDLE_MS);
    const { bytesByPort } = await uplink.takeTraffic();
    const perHour = Math.round(((bytesByPort['tcp/16443'] ?? 0) * 3_600_000) / IDLE_MS);
    progress.print(`The supervisor uses ${perHour} bytes an hour.`);
    assert.ok(perHour > 0 && perHour < BYTES_PER_HOUR_MAX);

    await uplink.set({ roundTripMs: 600, kilobitsPerSecond: 64, loss: 0.02 });
    await reboot(lab.machines.slice(0, 3));
    await eventually(() => mustRunOn(hub, 'settings', 'set', '--machine', 'm4', '--node-labels', 'till=1'));
    const hasSetting = () => assert.match(readFileSync(worker.fileIn('etc/troupe/settings.json'), 'utf8'), /till=1/);
    const waitForSetting = () => eventually(hasSetting);
    // The supervisor notices the dead connection after five minutes of silence.
    await progress.step('a setting arrives', () => waitForSetting().catch(waitForSetting).catch(waitForSetting));
  },
};

/**
 * Copies of a disk image boot without a network, and join by themselves once they have one and are approved. A machine
 * with the same hardware identity is refused, and revoking the token leaves the joined machine alone.
 */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../../harness/deadlines.js';
import { mustRunOn, runOn } from '../../../../harness/lab/machine-commands.js';
import { runsPod } from '../../../../harness/lab/clocks.js';
import { reboot } from '../../../../harness/lab/reboot.js';
import { simulated, waitForLog } from '../../../../harness/lab/scenario.js';
import type { EdgeScenario } from '../edge-lab.js';

interface Listing {
  readonly tokens: readonly { id: string }[];
  readonly machines: readonly { name: string; hardware: string }[];
}

export const scenario: EdgeScenario = {
  remoteMachines: 3,
  hasEngine: false,
  async run({ hub, remote, uplink, progress }) {
    const [first, second, twin] = remote as [LabMachine, LabMachine, LabMachine];
    await uplink.set({ isCut: true });
    await mustRunOn(hub, 'init', ...simulated, '--edge-ports', '8080,8443');
    await mustRunOn(hub, 'machines', 'expose');
    const printed = await mustRunOn(hub, 'enrolment', 'create', '--site', 'shop', '--require-approval');
    const [token] = /troupe1\.\S+/.exec(printed)!;
    for (const machine of remote) {
      await mustRunOn(machine, 'enrolment', 'prepare', token, ...simulated);
      writeFileSync(path.join(machine.directory, 'serial-number'), machine === second ? 'SN-2\0' : 'SN-1\0');
    }
    await reboot([first, second]);
    await waitForLog(first, /Failed to enrol node-\w+, retrying in \d+ s: failed to reach/);
    await uplink.set({ allowedPorts: [443], roundTripMs: 600, kilobitsPerSecond: 64, loss: 0.02 });
    const { tokens, machines } = await progress.step('two machines apply', () =>
      eventually(async () => {
        const listing: Listing = JSON.parse(await mustRunOn(hub, 'enrolment', '-o', 'json'));
        assert.equal(listing.machines.length, 2);
        return listing;
      }),
    );
    progress.print(await mustRunOn(hub, 'enrolment'));
    const nameOf = (serial: string) => machines.find(({ hardware }) => hardware.includes(serial))!.name;
    const name = nameOf('SN-1');
    await mustRunOn(hub, 'enrolment', 'approve', name);
    await mustRunOn(hub, 'enrolment', 'deny', nameOf('SN-2'));
    await progress.step('the approved machine joins and deletes the token', () =>
      eventually(() => assert.ok(!existsSync(first.fileIn('etc/troupe-enrolment.json')))),
    );
    assert.match(await mustRunOn(hub, 'machines'), new RegExp(`^${name} .* shop$`, 'm'));
    assert.match((await runOn(first, 'enrolment', 'prepare', token)).stderr, /would share its keys/);
    await waitForLog(second, /has denied the enrolment/);
    await reboot([twin]);
    await waitForLog(twin, new RegExp(`${name} already exists with another key`));

    await mustRunOn(hub, 'enrolment', 'revoke', tokens[0]!.id);
    await reboot([first, second]);
    await waitForLog(second, /unknown token: it was revoked/);
    await progress.step('the joined machine still runs pods', () => runsPod(hub, `${name}-1`, 'after'));
  },
};

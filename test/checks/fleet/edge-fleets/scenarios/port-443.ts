/**
 * A site whose firewall allows only port 443 joins over a satellite link, runs pods, follows settings, and connects
 * again after both ends have rebooted.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { eventually } from '../../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../../harness/lab/machine-commands.js';
import { runsPod } from '../../../../harness/lab/clocks.js';
import { reboot } from '../../../../harness/lab/reboot.js';
import { simulated } from '../../../../harness/lab/scenario.js';
import type { EdgeScenario } from '../edge-lab.js';

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: false,
  async run({ hub, remote, uplink, progress }) {
    const worker = remote[0]!;
    await uplink.set({ allowedPorts: [443], roundTripMs: 3_000, kilobitsPerSecond: 64, loss: 0.02 });
    const direct = parseJoinToken(await mustRunOn(hub, 'init', ...simulated));
    assert.match((await runOn(worker, 'join', direct, ...simulated)).stderr, /failed to reach a control-plane node/);
    assert.match((await runOn(hub, 'machines', 'token', '--public')).stderr, /has no public endpoint/);
    assert.match((await runOn(hub, 'machines', 'expose')).stderr, /port 443 is reserved for Ingress/);
    await mustRunOn(hub, 'settings', 'set', '--machine', 'm1', '--edge-ports', '8080,8443');
    progress.print(await mustRunOn(hub, 'machines', 'expose'));
    const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token', '--site', 'shop'));
    await progress.step('join', () => mustRunOn(worker, 'join', token, ...simulated));
    assert.match(await mustRunOn(hub, 'machines'), /^m2 .* shop$/m);
    await progress.step('a pod starts', () => runsPod(hub, 'm2-1', 'first'));
    await mustRunOn(hub, 'settings', 'set', '--machine', 'm2', '--node-labels', 'till=1');
    await progress.step('a setting arrives', () =>
      eventually(() => assert.match(readFileSync(worker.fileIn('etc/troupe/settings.json'), 'utf8'), /till=1/)),
    );
    await reboot([hub, worker]);
    await eventually(() => mustRunOn(hub, 'machines'));
    await progress.step('a pod starts after a reboot', () => runsPod(hub, 'm2-1', 'second'));
  },
};

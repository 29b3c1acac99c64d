/** Two sites keep no path to each other, and reach a Service on the control-plane node only once it is shared. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { mustRunOn, parseJoinToken } from '../../../../harness/lab/machine-commands.js';
import { shell } from '../../../../harness/lab/machine-shell.js';
import { runClient } from '../../../../harness/lab/scenario.js';
import { type EdgeScenario } from '../edge-lab.js';
import { addLabel, assertAnswers, assertUnknown, createWebService, runWebPod } from '../web-workloads.js';

/** Longer than the interval of path probes and of WireGuard keepalives. */
const PROBE_WINDOW_MS = 30_000;
/** Probes back off once a path is chosen. Full-size probes every 20 s would cost twice this limit. */
const SETTLED = { afterMs: 90_000, windowMs: 120_000, bytesMax: 35_000 };

export const scenario: EdgeScenario = {
  remoteMachines: 2,
  hasEngine: true,
  async run({ hub, remote, uplink, progress }) {
    await progress.step('init', () => Promise.all([mustRunOn(hub, 'init'), loadTestImage([hub, ...remote])]));
    const join = remote.map(async (machine) => {
      const printed = await mustRunOn(hub, 'machines', 'token', '--site', `site-${machine.plan.name}`);
      await mustRunOn(machine, 'join', parseJoinToken(printed));
    });
    await progress.step('join', () => Promise.all(join));
    await uplink.set({ roundTripMs: 200, kilobitsPerSecond: 512, loss: 0.02 });
    for (const service of ['till', 'stock']) await createWebService(hub, service);
    const stock = await runWebPod(hub, 'stock', 'm1');
    const tills = [await runWebPod(hub, 'till', 'm2'), await runWebPod(hub, 'till', 'm3')];
    for (const till of tills) await assertAnswers(hub, till, 'till', till);
    await assertUnknown(hub, tills[0]!, 'stock');

    await progress.step('no traffic of the pod network crosses the uplink', async () => {
      await uplink.takeTraffic();
      await pause(PROBE_WINDOW_MS);
      const ports = Object.keys((await uplink.takeTraffic()).bytesByPort);
      assert.deepEqual(
        ports.filter((port) => port.startsWith('udp/')),
        [],
      );
    });

    await addLabel(hub, 'Service', 'stock', { 'troupe.dev/shared': 'true' });
    await progress.step('both sites reach the shared Service', async () => {
      for (const till of tills) await assertAnswers(hub, till, 'stock', stock);
    });
    await progress.step('the paths are probed rarely, and keep working', async () => {
      await pause(SETTLED.afterMs);
      await uplink.takeTraffic();
      await pause(SETTLED.windowMs);
      const udp = Object.entries((await uplink.takeTraffic()).bytesByPort).filter(([port]) => port.startsWith('udp/'));
      for (const [port, bytes] of udp) progress.print(`  ${port}: ${bytes} bytes`);
      assert.ok(udp.reduce((sum, [, bytes]) => sum + bytes, 0) <= SETTLED.bytesMax);
      for (const till of tills) await assertAnswers(hub, till, 'stock', stock);
    });
    const rangeOf = async (node: string): Promise<string> =>
      JSON.parse(await runClient(hub, 'get', 'node', node, '-o', 'json')).spec.podCIDR;
    const routes = shell(remote[0]!, 'ip route');
    assert.ok(routes.includes(await rangeOf('m1')), routes);
    assert.ok(!routes.includes(await rangeOf('m3')), routes);
  },
};

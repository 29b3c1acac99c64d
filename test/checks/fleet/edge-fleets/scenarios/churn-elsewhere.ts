/** Pods that are replaced in another site cause no traffic on this site's uplink, even behind the same Service. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { create, runClient } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';
import { addLabel, assertAnswers, createWebService, runWebPod, webPodSpec } from '../web-workloads.js';

/** One heartbeat interval. */
const WINDOW_MS = 60_000;
const REPLICAS = 20;
/** Heartbeats, pings and retransmissions do not fall evenly into the windows. One replacement used to cost 2 kB. */
const NOISE_BYTES = 4_000;

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    await Promise.all([createFleet(edge, { token: ['--site', 'near'] }), loadTestImage(remote)]);
    await addLabel(hub, 'Node', 'm1-1', { 'troupe.dev/site': 'far' });
    await uplink.set({ roundTripMs: 600, kilobitsPerSecond: 64, loss: 0.02 });
    await createWebService(hub, 'till');
    const labels = { app: 'till', site: 'far' };
    const template = { metadata: { labels }, spec: webPodSpec('m1-1') };
    const spec = { replicas: REPLICAS, selector: { matchLabels: labels }, template };
    await create(hub, { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'far' }, spec });
    const pod = await runWebPod(hub, 'till', 'm2');
    await progress.step("the Service uses only the site's pod", () => assertAnswers(hub, pod, 'till', pod));
    await pause(10_000);

    await uplink.takeTraffic();
    await pause(WINDOW_MS);
    const idle = await uplink.takeTraffic();
    const window = pause(WINDOW_MS);
    let replaced = 0;
    for (const endMs = performance.now() + WINDOW_MS - 15_000; performance.now() < endMs; replaced += REPLICAS) {
      await runClient(hub, 'delete', 'pods', '-l', 'site=far');
      await pause(4_000);
    }
    await window;
    const busy = await uplink.takeTraffic();
    const [idleBytes, busyBytes] = [idle.upBytes + idle.downBytes, busy.upBytes + busy.downBytes];
    progress.print(`  idle: ${idleBytes} bytes; while ${replaced} pods were replaced elsewhere: ${busyBytes} bytes`);
    progress.print(`  by port: ${JSON.stringify([idle.bytesByPort, busy.bytesByPort])}`);
    assert.ok(busyBytes <= idleBytes + NOISE_BYTES, JSON.stringify({ idle, busy }));
  },
};

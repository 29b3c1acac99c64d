/**
 * A mounted ConfigMap is downloaded once, not every minute and not after a reconnection. A change that was made while
 * the link was cut still arrives.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../../harness/deadlines.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { apply } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';
import { runInPod } from '../site-pods.js';

const SLOW = { kilobitsPerSecond: 512, roundTripMs: 600, loss: 0.02 };
/** Random, so that compression cannot hide a download. */
const RANDOM_BYTES = 112_500;

const configMap = (name: string, value: string) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data: { value },
});

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    const names = ['large', 'small'];
    const volumeMounts = names.map((name) => ({ name, mountPath: `/${name}` }));
    const assertSmall = async (value: string) =>
      assert.equal(await runInPod(remote[0]!, 'reader', 'cat /small/value'), value);
    const assertNoDownload = async () => {
      const { downBytes } = await uplink.takeTraffic();
      progress.print(`  ${downBytes} bytes received`);
      assert.ok(downBytes < RANDOM_BYTES, `the node received ${downBytes} bytes`);
    };
    await createFleet(edge);
    const spec = {
      nodeName: 'm2',
      volumes: names.map((name) => ({ name, configMap: { name } })),
      containers: [{ name: 'app', image: await loadTestImage(remote), command: ['sleep', '9999'], volumeMounts }],
    };
    const items = [
      configMap('large', randomBytes(RANDOM_BYTES).toString('base64')),
      configMap('small', 'first'),
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'reader' }, spec },
    ];
    await apply(hub, { apiVersion: 'v1', kind: 'List', items });
    await eventually(() => assertSmall('first'));
    await uplink.set(SLOW);
    await uplink.takeTraffic();
    await progress.step('an unchanged ConfigMap is not downloaded again', async () => {
      await pause(75_000);
      await assertNoDownload();
    });
    await progress.step('only the ConfigMap that changed during a cut is downloaded', async () => {
      await uplink.set({ ...SLOW, isCut: true });
      await pause(30_000); // Long enough for the connection to break, so that the notification is lost.
      await apply(hub, configMap('small', 'second'));
      await uplink.set(SLOW);
      await eventually(() => assertSmall('second'));
      await assertNoDownload();
    });
  },
};

/** Under Replace, a pod is replaced only if another node fits. The old copy runs until its node returns. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../../harness/deadlines.js';
import { runClient } from '../../../../harness/lab/scenario.js';
import type { EdgeScenario } from '../edge-lab.js';
import { containerOf } from '../site-pods.js';
import { allowOn, podsOf, SLOW, startTickingSite, waitForTick } from '../ticking-workloads.js';

const AFTER_SECONDS = 30;

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    const shop = remote[0]!;
    const site = { heartbeatSeconds: 5, disconnection: { policy: 'Replace', afterSeconds: AFTER_SECONDS } } as const;
    await startTickingSite(edge, site, [['movable', 'pinned']]);
    await allowOn(hub, hub, ['movable']);
    const nameOf = async (name: string) => (await podsOf(hub, name))[0]!.metadata.name;
    const [movable, pinned] = [await nameOf('movable'), await nameOf('pinned')];
    const containers = () => Promise.all([movable, pinned].map((pod) => containerOf(shop, pod)));
    const before = await containers();
    const placesOf = async (name: string) =>
      (await podsOf(hub, name))
        .map(({ metadata, spec }) => `${spec.nodeName}${metadata.deletionTimestamp ? ' terminating' : ''}`)
        .sort();

    await uplink.set({ ...SLOW, isCut: true });
    await progress.step('only the pod that fits on another node is replaced', async () => {
      await pause(AFTER_SECONDS * 1_000);
      assert.deepEqual(await placesOf('movable'), ['m2']);
      await waitForTick(hub, 'movable');
      await pause(10_000); // Time for the next eviction.
      assert.deepEqual(await placesOf('movable'), ['m1', 'm2 terminating']);
      assert.deepEqual(await placesOf('pinned'), ['m2']);
      assert.deepEqual(await containers(), before);
    });
    await uplink.set(SLOW);
    await progress.step('the old copy stops when the node returns, and the other pod is untouched', async () => {
      await eventually(async () => assert.deepEqual(await placesOf('movable'), ['m1']));
      await assert.rejects(containerOf(shop, movable), /is not running/);
      await runClient(hub, 'wait', '--for=condition=Ready', `pod/${pinned}`, '--timeout=120s');
      assert.equal(await containerOf(shop, pinned), before[1]);
    });
  },
};

/**
 * A client in a shop of two nodes calls a single pod at the site's address. The link is cut, the pod's node loses power,
 * and the survivor reboots. Then the node returns before the link, and in a second round after it.
 */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../../harness/deadlines.js';
import { loadTestImage } from '../../../../harness/lab/load-test-image.js';
import { reboot } from '../../../../harness/lab/reboot.js';
import { cutPower } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';
import {
  application,
  openShop,
  podsOf,
  podsRunOn,
  SITE_ADDRESS,
  showSite,
  waitUntilProtected,
} from '../healing-shop.js';
import { curlOn } from '../site-pods.js';

/** The promise of docs/edge/offline.md#survive-the-loss-of-a-machine. */
const ANSWER_SECONDS_MAX = 90;
const LINK = { kilobitsPerSecond: 512, roundTripMs: 200, loss: 0.02 };
const PORTS = { ingress: 80, balancer: 8_000, node: 30_080 };

const NETWORKING = { apiVersion: 'networking.k8s.io/v1', metadata: { name: 'till' } };
const objects = [
  ...application('till', {
    type: 'LoadBalancer',
    ports: [{ port: PORTS.balancer, targetPort: 80, nodePort: PORTS.node }],
  }),
  {
    ...NETWORKING,
    kind: 'Ingress',
    spec: { defaultBackend: { service: { name: 'till', port: { number: PORTS.balancer } } } },
  },
  // A spare that the second policy did not select would be unreachable.
  { ...NETWORKING, kind: 'NetworkPolicy', metadata: { name: 'closed' }, spec: { podSelector: {} } },
  {
    ...NETWORKING,
    kind: 'NetworkPolicy',
    spec: { podSelector: { matchLabels: { app: 'till' } }, ingress: [{ ports: [{ port: 80 }] }] },
  },
];

/** An agent backs off for a minute, and the control plane waits for more than two before it gives a node up. */
const patiently = (wait: () => Promise<unknown>) => wait().catch(wait).catch(wait);

export const scenario: EdgeScenario = {
  remoteMachines: 3,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    const [nodes, client] = [remote.slice(0, 2), remote[2]!];
    const call = () =>
      Promise.all(Object.values(PORTS).map((port) => curlOn(client, `http://${SITE_ADDRESS}:${port}/`)));
    const spareAnswers = async (after: string) => {
      const startedMs = performance.now();
      await eventually(async () => assert.match((await call()).join(), /^(till-[\w-]+-spare-\w+,?){3}$/));
      const seconds = (performance.now() - startedMs) / 1_000;
      progress.print(`  the spare answers ${seconds.toFixed(0)} s after ${after}`);
      assert.ok(seconds <= ANSWER_SECONDS_MAX);
    };
    const noSpareRunsOn = (machines: readonly LabMachine[]) =>
      patiently(() => eventually(async () => assert.match((await podsRunOn(machines)).join(), /^till-\w+-\w+$/)));

    await createFleet({ ...edge, remote: nodes }, { token: ['--site', 'shop'] });
    await loadTestImage(nodes);
    await uplink.set(LINK);
    await openShop(hub, objects);
    await progress.step('the till has a spare', () => waitUntilProtected(hub, nodes, 1));
    progress.print(await showSite(hub));

    for (const first of ['node', 'link']) {
      await eventually(call);
      await pause(3_000); // The agents batch their disk writes.
      const { spec } = (await podsOf(hub)).find(({ metadata }) => metadata.labels?.['app'] === 'till')!;
      const victim = nodes.find(({ plan }) => plan.name === spec.nodeName)!;
      const survivors = nodes.filter((node) => node !== victim);
      await uplink.set({ ...LINK, isCut: true });
      cutPower(victim);
      await spareAnswers(`${victim.plan.name} has lost power`);
      await reboot(survivors);
      await spareAnswers('the survivor was switched on again');
      const calls = { made: 0, failed: 0 };
      const caller = setInterval(
        () =>
          void call()
            .catch(() => calls.failed++)
            .then(() => calls.made++),
        1_000,
      ).unref();
      await progress.step(`the ${first} returns first, and exactly the desired pods remain`, async () => {
        if (first === 'node') victim.powerOn();
        else await uplink.set(LINK);
        await noSpareRunsOn(first === 'node' ? nodes : survivors);
        if (first === 'link') victim.powerOn();
        else await uplink.set(LINK);
        await patiently(() => waitUntilProtected(hub, nodes, 1));
      });
      clearInterval(caller);
      progress.print(`  ${calls.failed} of ${calls.made} calls failed meanwhile`);
    }
    await eventually(call);
  },
};

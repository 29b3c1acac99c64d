/**
 * A site of two nodes is cut off, and both lose power. Its application answers through its Ingress again without the
 * link, under its network policies. When the link returns, no pod is restarted.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { loadTestImage } from '../../../harness/lab/load-test-image.js';
import { reboot } from '../../../harness/lab/reboot.js';
import { create, runClient } from '../../../harness/lab/scenario.js';
import { createFleet, type EdgeLab, type EdgeScenario } from './edge-lab.js';
import { SHOP_HOST, shopManifests } from './shop-manifests.js';
import { containerOf, curlOn, killContainer, killSandbox, runInPod, runningContainers } from './site-pods.js';

const SLOW = { kilobitsPerSecond: 256, roundTripMs: 600, loss: 0.02 };

class Shop {
  readonly front: LabMachine;
  readonly back: LabMachine;
  readonly #certificate: string;

  constructor(private readonly edge: EdgeLab) {
    [this.front, this.back] = edge.remote as [LabMachine, LabMachine];
    this.#certificate = path.join(edge.lab.directory, 'shop.crt');
  }

  get #pods(): readonly (readonly [LabMachine, string])[] {
    return [...['frontend', 'vault', 'till'].map((pod) => [this.front, pod] as const), [this.back, 'database']];
  }

  async deploy(): Promise<void> {
    const { hub, remote } = this.edge;
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -out'.split(' ');
    const names = ['-subj', `/CN=${SHOP_HOST}`, '-addext', `subjectAltName=DNS:${SHOP_HOST}`];
    const key = execFileSync('openssl', [...request, this.#certificate, ...names], { stdio: 'pipe' }).toString();
    const certificate = readFileSync(this.#certificate, 'utf8');
    await create(hub, shopManifests({ image: await loadTestImage(remote), certificate, key }));
    await eventually(() => runInPod(this.back, 'database', 'echo 42 orders > /data/index.html'));
    await eventually(() => this.assertAnswers());
  }

  /** Requests the page over TLS, and accepts only the certificate of the Ingress. */
  async assertAnswers(page = 'hello sesame hello 42 orders'): Promise<void> {
    const tls = ['--cacert', this.#certificate, '--resolve', `${SHOP_HOST}:443:${this.front.plan.address}`];
    assert.equal(await curlOn(this.front, ...tls, `https://${SHOP_HOST}/`), page);
  }

  async assertRunning(): Promise<void> {
    await Promise.all(this.#pods.map(([machine, pod]) => containerOf(machine, pod)));
  }

  addresses(): Promise<readonly string[]> {
    const script = "ip -4 -o address show eth0 | awk '{ print $4 }' | cut -d/ -f1";
    return Promise.all(this.#pods.map(([machine, pod]) => runInPod(machine, pod, script)));
  }

  /** The till may reach the frontend, but neither its neighbor the vault nor the database. */
  async assertPolicies(): Promise<void> {
    const reaches = (address: string) =>
      runInPod(this.front, 'till', `timeout 4 wget -qO /dev/null http://${address}/ && echo yes || echo no`);
    assert.deepEqual(await Promise.all((await this.addresses()).map(reaches)), ['yes', 'no', 'yes', 'no']);
  }
}

/** The agent does not flush the files of ConfigMap volumes, so a real power failure can leave them empty. */
function emptyWrittenVolumes(machine: LabMachine): void {
  const pods = machine.fileIn('var/lib/troupe-machine/node/pods');
  execFileSync('find', [pods, '-path', '*/volumes/*', '-type', 'f', '-exec', 'truncate', '--size=0', '{}', '+']);
}

export const rebootShopOffline = (site: string | undefined): EdgeScenario => ({
  remoteMachines: 2,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    const shop = new Shop(edge);
    const { front, back } = shop;
    // Outside a site, a rebooted node admits no policy peer on another node, so the database is closed to the frontend.
    const offlinePage = site === undefined ? 'hello sesame hello' : undefined;
    const failures: unknown[] = [];
    /** A failure does not hide the results of later steps. */
    const check = (name: string, step: () => Promise<unknown>) =>
      progress.step(name, step).catch((error: Error) => {
        progress.print(`${name} failed: ${error.message}`);
        failures.push(error);
      });
    await createFleet(edge, { token: site === undefined ? [] : ['--site', site] });
    if (site !== undefined) await create(hub, { apiVersion: 'troupe.dev/v1', kind: 'Site', metadata: { name: site } });
    await uplink.set(SLOW);
    await progress.step('the shop answers', () => shop.deploy());
    const addresses = await shop.addresses();
    await shop.assertPolicies();
    await pause(3_000); // The agents batch their disk writes.

    await uplink.set({ ...SLOW, isCut: true });
    await reboot(remote, () => emptyWrittenVolumes(front));
    await check('pods start without the link', () => eventually(() => shop.assertRunning()));
    const podsMs = performance.now();
    await check('Services and the Ingress answer', async () => {
      await eventually(() => shop.assertAnswers(offlinePage));
      progress.print(`  ${((performance.now() - podsMs) / 1_000).toFixed(1)} s after their pods started (target: 5 s)`);
    });
    await check('pods have their addresses', async () => assert.deepEqual(await shop.addresses(), addresses));
    await check('network policies are enforced', () => shop.assertPolicies());
    assert.deepEqual(failures, []);

    await progress.step('a container with envFrom restarts, and a recreated sandbox keeps its address', async () => {
      const [frontend, till] = [await killContainer(front, 'frontend'), await containerOf(front, 'till')];
      await killSandbox(front, 'till');
      await eventually(async () => assert.notEqual(await containerOf(front, 'frontend'), frontend));
      await eventually(async () => assert.notEqual(await containerOf(front, 'till'), till));
      await eventually(() => shop.assertAnswers(offlinePage));
      assert.deepEqual(await shop.addresses(), addresses);
    });
    await progress.step('a Service follows the readiness probe of a local pod', async () => {
      const clusterIP = await runInPod(back, 'database', 'echo $DATABASE_SERVICE_HOST');
      await curlOn(back, `http://${clusterIP}/`);
      await runInPod(back, 'database', 'touch /tmp/unready');
      await eventually(() => assert.rejects(curlOn(back, `http://${clusterIP}/`)));
      await runInPod(back, 'database', 'rm /tmp/unready');
      await eventually(() => curlOn(back, `http://${clusterIP}/`));
    });

    await progress.step('the link returns, and no pod is restarted', async () => {
      const containers = () => Promise.all(remote.map(runningContainers));
      const before = await containers();
      await uplink.set(SLOW);
      await eventually(async () => {
        const { items }: { items: readonly Pod[] } = JSON.parse(await runClient(hub, 'get', 'pods', '-o', 'json'));
        const states = items.map(({ metadata: { name }, status }) => {
          const isReady = conditionOf(status?.conditions, 'Ready')?.status;
          return `${name} ${status?.containerStatuses?.[0]?.restartCount} ${isReady}`;
        });
        assert.deepEqual(states, ['database 1 True', 'frontend 2 True', 'till 2 True', 'vault 1 True']);
      });
      await pause(10_000); // Time for the control plane to do harm.
      await eventually(() => shop.assertAnswers());
      await shop.assertPolicies();
      assert.deepEqual(await containers(), before);
    });
  },
});

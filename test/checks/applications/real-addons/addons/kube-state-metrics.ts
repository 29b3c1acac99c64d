/** Scaling a Deployment changes its series, and no list or watch fails. */
import assert from 'node:assert/strict';
import { installManifests, patiently } from '../../../../harness/addons/addon-lab.js';
import { goModuleSource } from '../../../../harness/programs/go-modules.js';
import { goImage } from '../go-image.js';
import { aServer, containersOf, readManifests } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const module = 'k8s.io/kube-state-metrics/v2';
const IMAGE = 'troupe.test/kube-state-metrics:1';

export const scenario: AddonScenario = {
  obtain: async (progress) => [await goImage(IMAGE, '/kube-state-metrics', { module }, progress)],
  async install({ k }) {
    const objects = readManifests(`${await goModuleSource(module)}/examples/standard/*.yaml`);
    containersOf(objects)[0].image = IMAGE;
    await installManifests(k.in('kube-system'), objects);
  },
  async use(k) {
    const scrape = (port: string): Promise<string> =>
      k.ok(`get --raw /api/v1/namespaces/kube-system/services/kube-state-metrics:${port}/proxy/metrics`);
    const expectReplicas = async (count: number): Promise<void> => {
      const series = `kube_deployment_status_replicas_ready{namespace="${k.namespace}",deployment="web"} ${count}\n`;
      await patiently(async () => assert.ok((await scrape('http-metrics')).includes(series), series));
    };
    const errors = async () => (await scrape('telemetry')).match(/^kube_state_metrics_(list|watch)_total.*"error".*/gm);
    await k.apply(...aServer('web'));
    await expectReplicas(1);
    const before = await errors(); // Requests fail while the control plane is off.
    await k.ok('scale deployment web --replicas=2');
    await expectReplicas(2);
    assert.deepEqual(await errors(), before);
  },
};

/** metrics-server replaces Troupe's own metrics API. `kubectl top` and an autoscaler then work for every node. */
import assert from 'node:assert/strict';
import { installManifests, patiently, waitFor } from '../../../../harness/addons/addon-lab.js';
import { goModuleSource } from '../../../../harness/programs/go-modules.js';
import { goImage } from '../go-image.js';
import { aServer, containersOf, kustomize } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const module = 'sigs.k8s.io/metrics-server';
const IMAGE = 'troupe.test/metrics-server:1';

export const scenario: AddonScenario = {
  obtain: async (progress) => [
    await goImage(IMAGE, '/metrics-server', { module, directory: 'cmd/metrics-server' }, progress),
  ],
  async install({ k }) {
    const objects = await kustomize(`${await goModuleSource(module)}/manifests/base`);
    containersOf(objects)[0].image = IMAGE;
    await installManifests(k.in('kube-system'), objects);
  },
  async use(k) {
    await waitFor(k, 'wait --for=condition=Available apiservice/v1beta1.metrics.k8s.io');
    assert.equal((await k.get('apiservice v1beta1.metrics.k8s.io')).spec.service.name, 'metrics-server');
    const command = ['sh', '-c', 'httpd -p 8080; while :; do :; done'];
    await k.apply(...aServer('busy', { command, resources: { requests: { cpu: '5m' }, limits: { cpu: '30m' } } }));
    await k.ok('autoscale deployment busy --min=1 --max=2');
    await patiently(async () => assert.equal((await k.ok('top nodes')).match(/^m\d +\d+m /gm)?.length, 3));
    await waitFor(k, 'wait --for=jsonpath={.status.readyReplicas}=2 deployment/busy');
    await patiently(async () => assert.equal((await k.ok('top pods')).match(/^busy\S+ +[1-9]\d*m /gm)?.length, 2));
  },
};

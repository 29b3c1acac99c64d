/** A Redis list scales a Deployment from 0 to 3 and back. */
import assert from 'node:assert/strict';
import { installManifests, patiently, waitFor } from '../../../../harness/addons/addon-lab.js';
import { goModuleSource } from '../../../../harness/programs/go-modules.js';
import { goImage } from '../go-image.js';
import { anObject, aServer, kustomize } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

const module = 'github.com/kedacore/keda/v2';
/** The shared version of the first has another API, and KEDA's version of the second needs older libraries. */
const edits = [
  '-replace=github.com/prometheus/client_golang=github.com/prometheus/client_golang@v1.24.1',
  '-require=sigs.k8s.io/custom-metrics-apiserver@v1.37.0',
];
const REDIS = 'troupe.test/redis:1';

export const scenario: AddonScenario = {
  async obtain(progress) {
    const image = (name: string, file: string, directory: string) =>
      goImage(`ghcr.io/kedacore/${name}:main`, file, { module, directory, edits }, progress);
    return [
      await image('keda', '/keda', 'cmd/operator'),
      await image('keda-metrics-apiserver', '/keda-adapter', 'cmd/adapter'),
      await image('keda-admission-webhooks', '/keda-admission-webhooks', 'cmd/webhooks'),
      { names: [REDIS], base: { suite: 'bookworm', packages: ['redis-server'] } },
    ];
  },
  install: async ({ k }) =>
    installManifests(k.in('keda'), await kustomize(`${await goModuleSource(module)}/config/default`)),
  async use(k) {
    const redis = aServer('redis', { image: REDIS, command: ['redis-server', '--protected-mode', 'no'] }, 6379);
    await installManifests(k, [...redis, ...aServer('worker')]);
    const metadata = { address: `redis.${k.namespace}:6379`, listName: 'jobs', listLength: '1' };
    const spec = {
      scaleTargetRef: { name: 'worker' },
      pollingInterval: 3,
      cooldownPeriod: 5,
      triggers: [{ type: 'redis', metadata }],
    };
    await patiently(() => k.apply(anObject('keda.sh/v1alpha1', 'ScaledObject', 'worker', { spec })));
    const expectNone = () => patiently(async () => assert.equal(await k.ok('get pods -l app=worker -o name'), ''));
    await expectNone();
    await k.ok('exec deployment/redis -- redis-cli rpush jobs a b c');
    await waitFor(k, 'wait --for=jsonpath={.status.readyReplicas}=3 deployment/worker');
    await k.ok('exec deployment/redis -- redis-cli del jobs');
    await expectNone();
  },
};

/** One policy each refuses, mutates and generates, and reports appear. */
import assert from 'node:assert/strict';
import { installManifests, patiently, waitFor } from '../../../../harness/addons/addon-lab.js';
import { goModuleSource } from '../../../../harness/programs/go-modules.js';
import { goImage } from '../go-image.js';
import { anObject, readManifests } from '../../../../harness/addons/manifests.js';
import type { AddonScenario } from '../scenario.js';

/** It imports an API version that the shared client-go no longer has. */
const module = 'github.com/kyverno/kyverno@v1.19.1';
const COMMANDS = ['kyverno', 'kyverno-init', 'background-controller', 'reports-controller'];

const aPolicy = (name: string, rule: object) =>
  anObject('kyverno.io/v1', 'Policy', name, {
    spec: { rules: [{ name, match: { any: [{ resources: { kinds: ['Service'] } }] }, ...rule }] },
  });

export const scenario: AddonScenario = {
  async obtain(progress) {
    const images = [];
    for (const command of COMMANDS) {
      const name = `reg.kyverno.io/kyverno/${command.replace('-init', 'pre')}:latest`;
      images.push(await goImage(name, `/${command}`, { module, directory: `cmd/${command}` }, progress));
    }
    return images;
  },
  async install({ k }) {
    const objects = readManifests(`${await goModuleSource(module)}/config/install-latest-testing.yaml`);
    // The cleanup controller is optional.
    await installManifests(
      k.in('kyverno'),
      objects.filter(({ metadata }) => !metadata.name.includes('cleanup-controller')),
    );
  },
  async use(k) {
    const generated = { apiVersion: 'v1', kind: 'ConfigMap', name: '{{request.object.metadata.name}}' };
    const pattern = { metadata: { labels: { team: '?*' } } };
    const policies = [
      aPolicy('refuse', { validate: { failureAction: 'Enforce', message: 'name a team', pattern } }),
      aPolicy('mutate', { mutate: { patchStrategicMerge: { metadata: { labels: { tier: 'gold' } } } } }),
      aPolicy('generate', { generate: { ...generated, namespace: k.namespace, data: { data: { by: 'kyverno' } } } }),
    ];
    await patiently(() => k.apply(...policies));
    await waitFor(k, 'wait --for=condition=Ready policies.kyverno.io --all');
    const refused = 'create service clusterip web --tcp=80 --dry-run=server';
    await patiently(async () => assert.match(await k.fails(refused), /name a team/));
    const metadata = { name: 'web', labels: { team: 'shop' } };
    await k.apply(anObject('v1', 'Service', 'web', { metadata, spec: { ports: [{ port: 80 }] } }));
    assert.equal((await k.get('service web')).metadata.labels.tier, 'gold');
    await waitFor(k, 'wait --for=jsonpath={.data.by}=kyverno configmap/web');
    await patiently(async () => assert.match(await k.ok('get policyreports'), /Service +web +[1-9]/));
  },
};

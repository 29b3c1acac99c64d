import test from 'ava';
import { withoutMarks } from '../../../../../migrations/readers/features/federation/controller/sites/without-marks.js';
import type { HubViews } from '../../../../../features/federation/controller/hub-views.js';
import { addressOf } from '../../../../../features/federation/controller/objects/object-id.js';
import { type Rendered, Renderer } from '../../../../../features/federation/controller/objects/renderer.js';
import { referencesIn } from '../../../../../features/federation/controller/objects/references.js';
import { isMarked, withConfigMarks } from '../../../../../features/federation/controller/sites/config-marks.js';
import { kindByType, kinds } from '../../../../../schemas/kind-registry.js';

const pod = {
  serviceAccountName: 'account',
  imagePullSecrets: [{ name: 'pull' }],
  initContainers: [{ name: 'init', env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'env', key: 'a' } } }] }],
  volumes: [
    { name: 'a', secret: { secretName: 'volume' } },
    { name: 'b', projected: { sources: [{ configMap: { name: 'settings' } }, { secret: { name: 'projected' } }] } },
  ],
};
const metadata = { name: 'web', labels: { secret: 'label' } };
const manifest = { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { template: { spec: pod } } };

test('all that a pod template names is found, and no label is taken for a name', (t) => {
  t.deepEqual(referencesIn('shop', manifest), [
    'configmaps|shop/settings',
    ...['env', 'projected', 'pull', 'volume'].map((name) => `secrets|shop/${name}`),
    'serviceaccounts|shop/account',
  ]);
});

test('a version that an earlier release approved keeps its copies, and its revisions are still recognized', (t) => {
  const overrides = [{ clusters: { matchLabels: { country: 'de' } }, target: { kind: 'ConfigMap' }, patch: {} }];
  const views = { by: () => [{ metadata, spec: { overrides } }] } as unknown as HubViews;
  const context = { source: addressOf('deployments.apps|shop/web'), views, kinds };
  const earlier = new Renderer(kindByType('deployments.apps')!, { manifest, overrides: [] });
  const marked = new Renderer(earlier.kind, withConfigMarks(earlier.version, context));
  const render = (renderer: Renderer, country: string) => renderer.render({ country }) as Rendered;
  t.true(isMarked(render(marked, 'de').manifest, 'configmaps', 'settings'));
  t.is(render(marked, 'fr').revision, render(earlier, 'fr').revision);
  t.is(render(withoutMarks(marked), 'de').revision, render(earlier, 'de').revision);
  t.is(withConfigMarks(marked.version, context), marked.version);
});

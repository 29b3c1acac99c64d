import test from 'ava';
import { discoveredResources } from '../../../../gateway/aggregation/discovered-resources.js';
import { servedVersions } from '../../../../gateway/aggregation/served-versions.js';
import { type ApiService, parseRemoteApi } from '../../../../runtime/aggregation/remote-api.js';
import { userHeaders } from '../../../../runtime/aggregation/remote-user.js';

const own = (apiVersion: string, kind: object) => {
  const [group = '', version = ''] = apiVersion.split('/');
  return { group, version, kinds: [kind as never] };
};

const remote = (apiVersion: string, [groupPriorityMinimum, versionPriority]: readonly number[], isAvailable = true) => {
  const [group, version] = apiVersion.split('/');
  const spec = { group, version, groupPriorityMinimum, versionPriority, service: { name: 's', namespace: 'n' } };
  const status = { conditions: [{ type: 'Available', status: isAvailable ? 'True' : 'False' }] };
  return parseRemoteApi({ spec, status } as unknown as ApiService)!;
};

const namesOf = (...parameters: Parameters<typeof servedVersions>) =>
  servedVersions(...parameters).map((one) => `${one.group}/${one.version}${one.remote ? ' elsewhere' : ''}`);

test('groups are ordered by priority: built-in first, then CRDs and aggregated APIs interleaved', (t) => {
  const ours = [own('apps/v1', { stored: true }), own('c.io/v1', { stored: true, custom: {} })];
  const others = [
    remote('low.io/v1', [100, 1]),
    remote('b.io/v1', [1_000, 1]),
    remote('high.io/v1beta1', [2_000, 10]),
    remote('high.io/v1', [50, 20]),
  ];
  t.deepEqual(namesOf(ours, others), [
    'apps/v1',
    'high.io/v1 elsewhere',
    'high.io/v1beta1 elsewhere',
    'b.io/v1 elsewhere',
    'c.io/v1',
    'low.io/v1 elsewhere',
  ]);
});

test('an available aggregated API can replace the built-in metrics API, but not a stored API', (t) => {
  const ours = [own('apps/v1', { stored: true }), own('metrics.k8s.io/v1beta1', { stored: false })];
  const others = (isAvailable: boolean) => [
    remote('apps/v1', [100, 100], isAvailable),
    remote('metrics.k8s.io/v1beta1', [100, 100], isAvailable),
  ];
  t.deepEqual(namesOf(ours, others(true)), ['apps/v1', 'metrics.k8s.io/v1beta1 elsewhere']);
  t.deepEqual(namesOf(ours, others(false)), ['apps/v1', 'metrics.k8s.io/v1beta1']);
});

test('a legacy resource list converts to aggregated discovery, including subresources without a parent', (t) => {
  const flunders = { name: 'flunders', singularName: 'flunder', namespaced: true, kind: 'Flunder', verbs: ['get'] };
  const status = { name: 'flunders/status', namespaced: true, kind: 'Flunder', verbs: ['update'] };
  const metric = { name: 'pods/requests', namespaced: true, kind: 'MetricValueList', verbs: ['get'] };
  const kindOf = (kind: string) => ({ group: 'example.com', version: 'v1', kind });
  t.deepEqual(discoveredResources({ groupVersion: 'example.com/v1', resources: [status, flunders, metric] }), [
    {
      resource: 'flunders',
      responseKind: kindOf('Flunder'),
      scope: 'Namespaced',
      singularResource: 'flunder',
      verbs: ['get'],
      subresources: [{ subresource: 'status', responseKind: kindOf('Flunder'), verbs: ['update'] }],
    },
    {
      resource: 'pods',
      responseKind: {},
      scope: 'Namespaced',
      subresources: [{ subresource: 'requests', responseKind: kindOf('MetricValueList'), verbs: ['get'] }],
    },
  ]);
});

test('user headers are encoded as UTF-8, and extra keys are escaped for use in header names', (t) => {
  const extra = { 'example.com/Ü%': ['a', 'b'] };
  t.deepEqual(userHeaders({ name: 'zoë', uid: '7', groups: ['x', 'y'], extra }), {
    'x-remote-user': 'zo\u00c3\u00ab',
    'x-remote-uid': '7',
    'x-remote-group': ['x', 'y'],
    'x-remote-extra-example.com%2F%C3%9C%25': ['a', 'b'],
  });
});

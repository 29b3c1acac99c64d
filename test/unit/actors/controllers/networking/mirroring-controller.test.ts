import test from 'ava';
import { MirroringController } from '../../../../../actors/controllers/networking/endpoints/mirroring-controller.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';
import { aService } from './reachable-pods.js';

const SLICES = 'endpointslices.discovery.k8s.io';
const MANAGER = 'endpointslicemirroring-controller.k8s.io';

const endpoints = (subsets: readonly object[], metadata: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Endpoints',
  metadata: { name: 'db', namespace: 'default', ...metadata },
  subsets,
});

const addresses = (...ips: string[]) => ips.map((ip) => ({ ip }));

async function start() {
  const stage = new Stage();
  const controller = new MirroringController();
  await stage.start(controller);
  stage.store.put('services', aService('db', { selector: undefined }));
  const run = async (put?: object) => {
    if (put) stage.store.put('endpoints', put);
    await stage.run(controller);
    return stage.list(SLICES);
  };
  return { stage, run };
}

test('Endpoints of a selectorless Service are mirrored to EndpointSlices, which are deleted with them', async (t) => {
  const { stage, run } = await start();
  const annotations = {
    note: 'x',
    'kubectl.kubernetes.io/last-applied-configuration': '{}',
    'endpoints.kubernetes.io/last-change-trigger-time': '2026-01-01T00:00:01Z',
  };
  const ready = { ip: '10.1.2.3', nodeName: 'n1', hostname: 'one' };
  const subset = { addresses: [ready], notReadyAddresses: addresses('10.1.2.4'), ports: [{ port: 5432 }] };
  const [{ metadata, ...slice }, ...others] = await run(endpoints([subset], { labels: { app: 'db' }, annotations }));
  t.deepEqual(others, []);
  t.deepEqual(slice, {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    addressType: 'IPv4',
    endpoints: [
      { addresses: ['10.1.2.3'], conditions: { ready: true }, hostname: 'one', nodeName: 'n1' },
      { addresses: ['10.1.2.4'], conditions: { ready: false } },
    ],
    ports: [{ name: '', protocol: 'TCP', port: 5432 }],
  });
  const own = { 'kubernetes.io/service-name': 'db', 'endpointslice.kubernetes.io/managed-by': MANAGER };
  t.deepEqual(metadata.labels, { app: 'db', ...own });
  t.deepEqual(metadata.annotations, { note: 'x' });
  t.deepEqual(metadata.ownerReferences[0].kind, 'Endpoints');

  const [updated] = await run(endpoints([{ addresses: addresses('10.2.3.4'), ports: [{ port: 5432 }] }]));
  t.is(updated.metadata.name, metadata.name);
  t.deepEqual(updated.endpoints[0].addresses, ['10.2.3.4']);
  t.deepEqual(updated.metadata.annotations, {});
  stage.store.remove('endpoints', 'default/db');
  t.deepEqual(await run(), []);
});

test('each IP family and each set of ports gets its own EndpointSlice', async (t) => {
  const { run } = await start();
  const slices = await run(
    endpoints([
      { addresses: addresses('10.0.0.1', 'FD00::0:1'), ports: [{ port: 1 }] },
      { addresses: addresses('10.0.0.2'), ports: [{ port: 2 }] },
    ]),
  );
  t.deepEqual(
    slices.map(({ addressType, endpoints, ports }) => `${addressType} ${endpoints[0].addresses[0]} ${ports[0].port}`),
    ['IPv4 10.0.0.1 1', 'IPv6 fd00::1 1', 'IPv4 10.0.0.2 2'],
  );
});

for (const [title, change] of [
  [
    'they have the skip-mirror label',
    (stage: Stage) => stage.store.put('endpoints', endpoints(some, { labels: skip })),
  ],
  [
    'they are used for leader election',
    (stage: Stage) => stage.store.put('endpoints', endpoints(some, { annotations: election })),
  ],
  ['the Service has a selector', (stage: Stage) => stage.store.put('services', aService('db'))],
  ['there is no Service', (stage: Stage) => stage.store.remove('services', 'default/db')],
] as const) {
  test(`Endpoints are not mirrored, and an existing mirror is deleted, if ${title}`, async (t) => {
    const { stage, run } = await start();
    t.is((await run(endpoints(some))).length, 1);
    change(stage);
    t.deepEqual(await run(), []);
  });
}
const some = [{ addresses: addresses('10.0.0.1') }];
const skip = { 'endpointslice.kubernetes.io/skip-mirror': 'true' };
const election = { 'control-plane.alpha.kubernetes.io/leader': '{}' };

test('at most 1000 addresses of a subset are mirrored, and events report the skipped ones', async (t) => {
  const { stage, run } = await start();
  const many = Array.from({ length: 1002 }, (_, i) => `10.0.${i >> 8}.${i & 255}`);
  const [slice] = await run(endpoints([{ addresses: addresses('nowhere', ...many) }]));
  t.is(slice.endpoints.length, 1000);
  t.deepEqual(
    [...new Set(stage.messages)],
    [
      'InvalidIPAddress: Skipped 1 invalid IP addresses when mirroring to EndpointSlices',
      'TooManyAddressesToMirror: A max of 1000 addresses can be mirrored to EndpointSlices per Endpoints subset. 3 addresses were skipped',
    ],
  );
});

import test from 'ava';
import { DeviceState } from '../../../../../actors/scheduler/devices/device-state.js';
import { openDeviceViews } from '../../../../../actors/scheduler/devices/device-views.js';
import { nodeFacts } from '../../../../../actors/scheduler/facts/node-facts.js';
import type { Views } from '../../../../../runtime/views/view.js';
import type { IDevice, IDeviceClaim } from '../../../../../schemas/api/resource-v1.js';
import { RESOURCE_CLAIMS } from '../../../../../schemas/kinds/devices/claims-of-pod.js';
import type { KubeObject, Pod } from '../../../../../schemas/meta/object.js';
import {
  aClaim,
  aDeviceClass,
  aRequest,
  aSlice,
  aTaintRule,
  selecting,
} from '../../../../harness/fixtures/device-objects.js';
import { FakeStore, FakeViews } from '../../../../harness/stage/controller-fakes.js';
import { aNode, aPod } from '../../../../harness/stage/hall.js';

const node = (name: string, more?: object) => nodeFacts(aNode(name, more) as unknown as KubeObject);
const [nodeA, nodeB] = [node('a', { labels: { rack: '1' } }), node('b')];
const local = (...devices: (IDevice | string)[]) => aSlice('a', devices, { nodeName: 'a' });
const one = (more: Parameters<typeof aRequest>[1] = {}): IDeviceClaim => ({ requests: [aRequest('gpu', more)] });
const onNuma = (name: string, int: number) => ({ name, attributes: { numa: { int } } });

async function stateWith(...objects: { readonly kind: string }[]) {
  const store = new FakeStore();
  const plural = (kind: string) => `${kind.toLowerCase()}${kind.endsWith('s') ? 'es' : 's'}.resource.k8s.io`;
  for (const object of [aDeviceClass('gpu'), ...objects]) store.put(plural(object.kind), object);
  const state = new DeviceState(await openDeviceViews(new FakeViews(store) as unknown as Views), () => undefined);
  let serial = 0;
  const podFor = (devices: IDeviceClaim) => {
    const name = `claim-${++serial}`;
    store.put(RESOURCE_CLAIMS, { ...aClaim(name, devices), metadata: { name, namespace: 'default' } });
    return store.put('pods', aPod(name, {}, { resourceClaims: [{ name: 'gpu', resourceClaimName: name }] })) as Pod;
  };
  const allocate = (devices: IDeviceClaim, on = nodeA) => {
    const plan = state.plan(podFor(devices), [], on);
    return typeof plan === 'string' ? plan : plan.claims[0]!.allocation;
  };
  /** Returns the names of the devices, or the cause in the reason. */
  const pick = (devices: IDeviceClaim, on = nodeA) => {
    const result = allocate(devices, on);
    if (typeof result === 'string') return result.replace(/^cannot allocate all claims \(.*: (.*)\)$/, '$1');
    return result.devices!.results!.map(({ device }) => device).join();
  };
  return { store, state, podFor, allocate, pick };
}

test('each claim gets other devices, until the reason names the request that lacks one', async (t) => {
  const { pick, allocate } = await stateWith(local('x', 'y', 'z'));
  t.deepEqual([pick(one({ count: 2 })), pick(one())], ['x,y', 'z']);
  t.is(
    allocate(one()),
    'cannot allocate all claims (claim gpu, request gpu needs 1 device of class gpu: matching devices are in use)',
  );
  t.is(pick(one({ count: 4 })), 'too few devices match');
  t.is(pick(one({ count: 2 ** 40 })), 'a claim can have at most 32 devices');
  t.is(pick(one(), nodeB), 'no device matches');
  t.is(pick({ requests: [aRequest('other')] }), 'request gpu: device class other does not exist');
});

test('selectors see attributes, versions and capacities by domain', async (t) => {
  const attributes = {
    model: { string: 'a100' },
    'pci.example.com/lanes': { int: 16 },
    firmware: { version: '1.2.3' },
  };
  const big = { name: 'big', attributes, capacity: { memory: { value: '80Gi' } } };
  for (const expression of [
    'device.driver == "gpu.example.com" && "model" in device.attributes["gpu.example.com"]',
    'has(device.attributes["pci.example.com"].lanes) && device.attributes["pci.example.com"].lanes > 8',
    '"pci.example.com" in device.attributes && !device.allowMultipleAllocations',
    'cel.bind(a, device.attributes["gpu.example.com"], has(a.firmware) && a.firmware.isGreaterThan(semver("1.2.0")))',
    'device.capacity["gpu.example.com"].?memory.orValue(quantity("0")).compareTo(quantity("40Gi")) > 0',
  ])
    t.is((await stateWith(local('small', big))).pick(one(selecting(expression))), 'big', expression);
});

test('a selector that fails on one node rejects the pod on all', async (t) => {
  const { state, podFor } = await stateWith(local('plain'), aSlice('b', [onNuma('x', 0)], { nodeName: 'b' }));
  t.is(
    state.assess(podFor(one(selecting('device.attributes["gpu.example.com"].numa == 0'))), [], [nodeB, nodeA]),
    'claim gpu: selector #0 on device gpu.example.com/a/plain: CEL runtime error: no such key: numa',
  );
});

test('All takes every matching device, and none unless all are free', async (t) => {
  const { pick } = await stateWith(local(onNuma('x', 0), onNuma('y', 1), onNuma('z', 1)));
  t.is(pick(one({ allocationMode: 'All', ...selecting('device.attributes["gpu.example.com"].numa == 1') })), 'y,z');
  t.is(pick(one({ allocationMode: 'All' })), 'matching devices are in use');
  t.is(pick(one({ allocationMode: 'All' }), nodeB), 'no device matches');
});

test('admin access neither needs a free device nor uses one', async (t) => {
  const { pick } = await stateWith(local('x'));
  t.deepEqual(
    [one({ adminAccess: true }), one(), one({ adminAccess: true })].map((claim) => pick(claim)),
    ['x', 'x', 'x'],
  );
});

test('the search backtracks to satisfy constraints', async (t) => {
  const devices = local(onNuma('w', 0), 'none', onNuma('x', 1), onNuma('y', 1), onNuma('z', 2));
  const requests = [aRequest('gpu', {}, 'first'), aRequest('gpu', {}, 'second')];
  const attribute = 'gpu.example.com/numa';
  const { pick } = await stateWith(devices);
  t.is(pick({ requests, constraints: [{ matchAttribute: attribute }] }), 'x,y');
  t.is(
    pick({ requests, constraints: [{ matchAttribute: attribute }] }),
    'the free devices do not satisfy all requests and constraints',
  );
  t.is(
    (await stateWith(devices)).pick({ ...one({ count: 3 }), constraints: [{ distinctAttribute: attribute }] }),
    'w,x,z',
  );
});

test('a hopeless search gives up', async (t) => {
  const { pick } = await stateWith(local(...Array.from({ length: 20 }, (_, i) => `d${i}`)));
  const requests = Array.from({ length: 21 }, (_, i) => aRequest('gpu', {}, `r${i}`));
  t.is(pick({ requests }), 'timed out trying to allocate devices');
});

test('firstAvailable falls back in order, prefers nodes with earlier alternatives, and keeps only their configuration', async (t) => {
  const opaque = (parameters: object) => ({ opaque: { driver: 'gpu.example.com', parameters } });
  const { state, podFor, allocate } = await stateWith(
    aDeviceClass('tuned', { config: [opaque({ of: 'class' })] }),
    local('x'),
    aSlice('b', ['x', 'y'], { nodeName: 'b' }),
  );
  const firstAvailable = [
    { name: 'two', deviceClassName: 'gpu', count: 2 },
    { name: 'one', deviceClassName: 'tuned' },
  ];
  const config = ['two', 'one'].map((name) => ({ requests: [`gpu/${name}`], ...opaque({ of: name }) }));
  const claim = { requests: [{ name: 'gpu', firstAvailable }], config };
  t.deepEqual(Object.fromEntries(state.assess(podFor(claim), [], [nodeA, nodeB]) as Map<string, object>), {
    a: { preference: 7 },
    b: { preference: 8 },
  });
  t.deepEqual(allocate(claim), {
    devices: {
      results: [{ request: 'gpu/one', driver: 'gpu.example.com', pool: 'a', device: 'x' }],
      config: [
        { source: 'FromClass', ...opaque({ of: 'class' }) },
        { source: 'FromClaim', ...opaque({ of: 'one' }) },
      ],
    },
    nodeSelector: { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a'] }] }] },
  });
  t.like((state.assess(podFor(claim), [], [nodeA]) as Map<string, object>).get('a'), { preference: undefined });
});

test('a device that several nodes reach is allocated once, and its allocation selects those nodes', async (t) => {
  const nodeSelector = { nodeSelectorTerms: [{ matchExpressions: [{ key: 'rack', operator: 'In', values: ['1'] }] }] };
  const devices = [
    { name: 'near', nodeSelector },
    { name: 'far', allNodes: true },
  ] as IDevice[];
  const { allocate, pick } = await stateWith(aSlice('fabric', devices, { perDeviceNodeSelection: true }));
  t.like(allocate(one(), nodeB), { nodeSelector: undefined });
  t.is(pick(one(), nodeB), 'matching devices are in use');
  t.like(allocate(one()), { nodeSelector });
});

test('only a complete and valid latest generation of a pool is used', async (t) => {
  const slice = (name: string, device: string, generation: number, resourceSliceCount: number) =>
    aSlice(name, [device], { nodeName: 'a', pool: { name: 'a', generation, resourceSliceCount } });
  const [old, first] = [slice('old', 'stale', 1, 1), slice('one', 'x', 2, 2)];
  t.is((await stateWith(old, first)).pick(one()), 'a pool of the driver gpu.example.com is incomplete');
  t.is((await stateWith(old, first, slice('two', 'y', 2, 2))).pick(one({ allocationMode: 'All' })), 'x,y');
  t.regex((await stateWith(first, slice('two', 'x', 2, 2))).pick(one()), /two devices with the same name/);
});

test('partitions share their counters', async (t) => {
  const pool = { nodeName: 'a', pool: { name: 'a', generation: 1, resourceSliceCount: 2 } };
  const part = (name: string, value: string) => ({
    name,
    consumesCounters: [{ counterSet: 'card', counters: { memory: { value } } }],
  });
  const { pick } = await stateWith(
    aSlice('counters', undefined, {
      ...pool,
      sharedCounters: [{ name: 'card', counters: { memory: { value: '8Gi' } } }],
    }),
    aSlice('parts', [part('whole', '8Gi'), part('left', '4Gi'), part('right', '4Gi')], pool),
  );
  t.deepEqual([pick(one({ count: 2 })), pick(one())], ['left,right', 'matching devices are in use']);
});

test('shares are rounded up by the request policy until the capacity is used', async (t) => {
  const requestPolicy = { default: '1Gi', validRange: { min: '1Gi', max: '5Gi', step: '2Gi' } };
  const { allocate } = await stateWith(
    local({ name: 'nic', allowMultipleAllocations: true, capacity: { bandwidth: { value: '7Gi', requestPolicy } } }),
  );
  const share = (bandwidth?: string) => {
    const result = allocate(one(bandwidth ? { capacity: { requests: { bandwidth } } } : {}));
    return typeof result === 'string' ? undefined : result.devices!.results![0]!.consumedCapacity!['bandwidth'];
  };
  t.deepEqual(['6Gi', '1500Mi', '4Gi', undefined, '3Gi', '1'].map(share), [
    undefined,
    '3Gi',
    undefined,
    '1Gi',
    '3Gi',
    undefined,
  ]);
});

test('a taint from a slice or a rule needs a toleration, unless it has no effect', async (t) => {
  const tainted = (name: string, effect: 'None' | 'NoSchedule') => ({ name, taints: [{ key: 'hot', effect }] });
  const { pick } = await stateWith(
    local(tainted('hot', 'NoSchedule'), 'ruled', tainted('noted', 'None')),
    aTaintRule('rule', { device: 'ruled' }, 'NoExecute'),
  );
  t.is(pick(one({ count: 2 })), 'matching devices are tainted');
  t.is(pick(one({ count: 2, tolerations: [{ key: 'hot', operator: 'Exists' }] })), 'hot,noted');
});

test('an init container reuses the devices of later containers for an extended resource', async (t) => {
  const { state, store } = await stateWith(
    aDeviceClass('vendor', { extendedResourceName: 'example.com/gpu' }),
    local('x', 'y', 'z'),
  );
  const wanting = (name: string, count: number) => ({ name, resources: { requests: { 'example.com/gpu': count } } });
  const pod = store.put(
    'pods',
    aPod('web', {}, { initContainers: [wanting('init', 3)], containers: [wanting('main', 2)] }),
  ) as Pod;
  t.like(state.plan(pod, ['example.com/gpu'], node('a', { allocatable: { 'example.com/gpu': '4' } })), {
    claims: [],
    extended: undefined,
  });
  const plan = state.plan(pod, ['example.com/gpu'], nodeA);
  if (typeof plan === 'string') return t.fail(plan);
  t.deepEqual(
    plan.extended!.mappings.map(({ containerName, requestName }) => `${containerName} ${requestName}`),
    ['init container-1-request-0', 'init container-0-request-0', 'main container-1-request-0'],
  );
  t.is(plan.claims[0]!.allocation.devices!.results!.length, 3);
});

test('a node with an agent that would ignore claims is rejected', async (t) => {
  const { state, podFor } = await stateWith(local('x'));
  const old = { ...aNode('a'), status: { nodeInfo: { kubeletVersion: 'v1.36.0+troupe.0.1.0' } } };
  const verdicts = state.assess(podFor(one()), [], [nodeFacts(old as unknown as KubeObject)]) as Map<string, object>;
  t.deepEqual(verdicts.get('a'), { reason: 'node(s) had an agent of a release without resourceclaims' });
});

test("a node cannot hide another node's devices by publishing under the name of their pool", async (t) => {
  const pool = { name: 'a', generation: 99, resourceSliceCount: 5 };
  const { pick } = await stateWith(local('x'), aSlice('impostor', ['y'], { nodeName: 'b', pool }));
  t.is(pick(one()), 'x');
});

test('a group of devices that is too small for a constraint does not exhaust the search', async (t) => {
  const devices = Array.from({ length: 64 }, (_, i) => onNuma(`cpu-${i}`, i < 31 ? 0 : 1));
  const { pick } = await stateWith(local(...devices));
  const constraints = [{ matchAttribute: 'gpu.example.com/numa' }];
  t.regex(pick({ ...one({ count: 32 }), constraints }), /^cpu-31,.*,cpu-62$/);
});

test('a pod with thousands of claims is rejected without overflowing the stack', async (t) => {
  const { state, store } = await stateWith(local('x'));
  const resourceClaims = Array.from({ length: 5_000 }, (_, i) => {
    const name = `many-${i}`;
    const claim = aClaim(name, one({ adminAccess: true }));
    store.put(RESOURCE_CLAIMS, { ...claim, metadata: { name, namespace: 'default' } });
    return { name, resourceClaimName: name };
  });
  const pod = store.put('pods', aPod('greedy', {}, { resourceClaims })) as Pod;
  t.is(state.plan(pod, [], nodeA), 'cannot allocate all claims (they need more than 512 devices)');
});

test('no device is allocated while a claim that may hold it is unreadable', async (t) => {
  const { state, pick } = await stateWith(local('x'));
  const unreadable = state.views.claims.unreadable as Map<string, Error>;
  unreadable.set('other/claim', new Error('set aside'));
  t.regex(pick(one()), /is unreadable$/);
  unreadable.clear();
  t.is(pick(one()), 'x');
});

import test from 'ava';
// Loaded in advance, so that the auctioneer loads it without taking real time.
import '../../../../../actors/scheduler/devices/device-waits.js';
import {
  DEVICE_CLASSES,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
} from '../../../../../schemas/kinds/devices/claims-of-pod.js';
import type { FairShareSettings } from '../../../../../schemas/scheduling/queue-policy.js';
import { aClaim, aDeviceClass, aRequest, aSlice, DEVICE_DRIVER } from '../../../../harness/fixtures/device-objects.js';
import { nodes, PolicyHall } from './policy-hall.js';

const RESOURCE = `devices/${DEVICE_DRIVER}`;

const gpus = (count: number): string[] => Array.from({ length: count }, (_, i) => `gpu-${i}`);

/** The node is so large that a turn would otherwise place many pods. */
async function open(fairShares: FairShareSettings, devices: Parameters<typeof aSlice>[1]): Promise<PolicyHall> {
  const hall = await PolicyHall.open(nodes(1, { cpu: '100000', pods: '100000' }), { fairShares });
  hall.store.put(RESOURCE_SLICES, aSlice('n1', devices, { nodeName: 'n1' }));
  hall.store.put(DEVICE_CLASSES, aDeviceClass('gpu'));
  await hall.run();
  return hall;
}

/** Creates a claim for one device, and the pods that use it. */
function claim(hall: PolicyHall, namespace: string, pods = 1, request: object = {}): string[] {
  const name = `claim-${hall.store.revision}`;
  const requests = [aRequest('gpu', request)];
  hall.store.put(RESOURCE_CLAIMS, { ...aClaim(name, { requests }), metadata: { name, namespace } });
  return hall.submit(
    namespace,
    pods,
    { cpu: '1' },
    { spec: { resourceClaims: [{ name: 'gpu', resourceClaimName: name }] } },
  );
}

const shareOf = async (hall: PolicyHall, pod: string | undefined) => {
  const { dominantResource, dominantShare } = (await hall.explain(pod)).share!;
  return [dominantResource, dominantShare];
};

test('namespaces share the devices of claims by weight', async (t) => {
  const hall = await open({ weights: { b: 3 } }, gpus(8));
  const [first] = ['a', 'b'].flatMap((namespace) => Array.from({ length: 8 }, () => claim(hall, namespace)[0]));
  await hall.run();
  t.deepEqual(hall.counts('a', 'b'), [2, 6]);
  t.deepEqual(await shareOf(hall, first), [RESOURCE, 0.25]);
  await hall.restart();
  t.deepEqual(await shareOf(hall, first), [RESOURCE, 0.25]);
});

test('a claim counts once for all its pods, and the share follows claims, slices and the policy', async (t) => {
  const hall = await open({}, gpus(2));
  const [pod] = claim(hall, 'a', 3);
  await hall.run();
  t.deepEqual([...hall.counts('a'), ...(await shareOf(hall, pod))], [3, RESOURCE, 0.5]);
  hall.store.put(RESOURCE_SLICES, aSlice('n1', gpus(4), { nodeName: 'n1' }));
  t.deepEqual(await shareOf(hall, pod), [RESOURCE, 0.25]);
  hall.setPolicy({ fairShares: { ignoredResources: [RESOURCE] } });
  await hall.run();
  t.is((await shareOf(hall, pod))[0], 'cpu');
  hall.setPolicy({ fairShares: {} });
  await hall.run();
  t.deepEqual(await shareOf(hall, pod), [RESOURCE, 0.25]);
  for (const key of hall.store.of(RESOURCE_CLAIMS).keys()) hall.store.remove(RESOURCE_CLAIMS, key);
  t.is((await shareOf(hall, pod))[0], 'cpu');
});

test('admin access and devices that claims can share do not count', async (t) => {
  const hall = await open({}, [{ name: 'shared', allowMultipleAllocations: true }, 'whole']);
  const [pod] = [...claim(hall, 'a'), ...claim(hall, 'a', 1, { adminAccess: true, allocationMode: 'All' })];
  await hall.run();
  t.deepEqual([...hall.counts('a'), (await shareOf(hall, pod))[0]], [2, 'cpu']);
});

import test from 'ava';
import { withEffectiveRequests } from '../../../../../actors/scheduler/facts/effective-requests.js';
import { podRequestOf } from '../../../../../actors/scheduler/facts/pod-request.js';

const aPod = (requests: any, held: any, conditions: any[] = []): any => ({
  metadata: { name: 'web', namespace: 'default' },
  spec: { containers: [{ name: 'c', image: 'x', resources: { requests } }] },
  status: { phase: 'Running', containerStatuses: [{ name: 'c', ...held }], conditions },
});

const cpuOf = (pod: any) => podRequestOf(withEffectiveRequests(pod)).cpuMillis;
const infeasible = [{ type: 'PodResizePending', status: 'True', reason: 'Infeasible' }];

test('a pod that is not being resized stays the same object', (t) => {
  const same = { allocatedResources: { cpu: '1' }, resources: { requests: { cpu: '1' } } };
  for (const pod of [
    aPod({ cpu: '1' }, same),
    aPod({ cpu: '1' }, {}),
    { ...aPod({ cpu: '1' }, {}), status: undefined },
  ])
    t.is(withEffectiveRequests(pod), pod);
});

test('while it shrinks a pod counts with what it still has, while it grows with what it asks for', (t) => {
  t.is(cpuOf(aPod({ cpu: '500m' }, { allocatedResources: { cpu: '1' } })), 1000);
  t.is(
    cpuOf(aPod({ cpu: '500m' }, { allocatedResources: { cpu: '500m' }, resources: { requests: { cpu: '2' } } })),
    2000,
  );
  t.is(cpuOf(aPod({ cpu: '3' }, { allocatedResources: { cpu: '1' }, resources: { requests: { cpu: '1' } } })), 3000);
});

test('a resize that the node can never grant counts with what the pod has', (t) => {
  const held = { allocatedResources: { cpu: '1' }, resources: { requests: { cpu: '1500m' } } };
  t.is(cpuOf(aPod({ cpu: '64' }, held, infeasible)), 1500);
});

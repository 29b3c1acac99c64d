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

test('a pod that is not being resized is returned unchanged', (t) => {
  const same = { allocatedResources: { cpu: '1' }, resources: { requests: { cpu: '1' } } };
  for (const pod of [
    aPod({ cpu: '1' }, same),
    aPod({ cpu: '1' }, {}),
    { ...aPod({ cpu: '1' }, {}), status: undefined },
  ])
    t.is(withEffectiveRequests(pod), pod);
});

test('during a resize, a pod counts with the larger of its requested and its current resources', (t) => {
  t.is(cpuOf(aPod({ cpu: '500m' }, { allocatedResources: { cpu: '1' } })), 1000);
  t.is(
    cpuOf(aPod({ cpu: '500m' }, { allocatedResources: { cpu: '500m' }, resources: { requests: { cpu: '2' } } })),
    2000,
  );
  t.is(cpuOf(aPod({ cpu: '3' }, { allocatedResources: { cpu: '1' }, resources: { requests: { cpu: '1' } } })), 3000);
});

test('during an infeasible resize, a pod counts with its current resources', (t) => {
  const held = { allocatedResources: { cpu: '1' }, resources: { requests: { cpu: '1500m' } } };
  t.is(cpuOf(aPod({ cpu: '64' }, held, infeasible)), 1500);
});

test('a resize that moves CPU between containers needs no more CPU', (t) => {
  const container = (name: string, cpu: string) => ({ name, image: 'x', resources: { requests: { cpu } } });
  const held = (name: string, cpu: string) => ({ ...container(name, cpu), allocatedResources: { cpu } });
  const spec = { containers: [container('a', '1'), container('b', '3')] };
  t.is(cpuOf({ ...aPod({}, {}), spec, status: { containerStatuses: [held('a', '3'), held('b', '1')] } }), 4000);
});

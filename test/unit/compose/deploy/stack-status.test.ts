import test from 'ava';
import { listContainers, listStacks } from '../../../../compose/deploy/stack-status.js';
import type { StackApi } from '../../../../compose/deploy/stack-api.js';
import { stackLabels } from '../../../../schemas/stacks/stack-labels.js';

const labels = { [stackLabels.stack]: 'shop', [stackLabels.service]: 'web' };
const metadata = { name: 'web', namespace: 'shop', uid: '1', labels, creationTimestamp: '2027-01-01T00:00:00Z' };

function apiWithNode(ready: string): StackApi {
  const objects = [
    { kind: 'Node', metadata: { name: 'n1' }, status: { conditions: [{ type: 'Ready', status: ready }] } },
    {
      kind: 'Deployment',
      metadata,
      spec: { replicas: 1 },
      status: { replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1 },
    },
    {
      kind: 'Pod',
      metadata,
      spec: { nodeName: 'n1', containers: [{ image: 'web' }] },
      status: {
        phase: 'Running',
        conditions: [{ type: 'Ready', status: 'True' }],
        containerStatuses: [{ ready: true, state: { running: {} } }],
      },
    },
  ];
  return { listAll: async (kinds: string[]) => objects.filter(({ kind }) => kinds.includes(kind)) } as never;
}

test("a service is not shown as ready while its node's container runtime is down", async (t) => {
  t.like(await listStacks(apiWithNode('True')), [{ ready: 1 }]);
  t.like(await listContainers(apiWithNode('True'), 'shop'), [{ ready: true, status: 'running' }]);
  for (const ready of ['False', 'Unknown']) t.like(await listStacks(apiWithNode(ready)), [{ ready: 0 }]);
  t.like(await listContainers(apiWithNode('False'), 'shop'), [
    { ready: false, status: 'unknown: its node is not ready' },
  ]);
});

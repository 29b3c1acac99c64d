import test from 'ava';
import type { PodItem } from '../../../../../actors/controllers/pod-view.js';
import { decideReplicas } from '../../../../../actors/controllers/workloads/replicas.js';
import type { ReplicaSet } from '../../../../../schemas/meta/object.js';

const NOW_MS = 1_000_000;
const labels = { app: 'web' };
const aPod = (name: string, more: Partial<PodItem> = {}) =>
  ({ name, uid: name, labels, phase: 'Running', nodeName: 'n1', ready: true, readySinceMs: 1, ...more }) as PodItem;
const aSet = (spec: object, metadata: object = {}) =>
  ({
    kind: 'ReplicaSet',
    metadata: { name: 'web', uid: 'u', generation: 3, ...metadata },
    spec: { template: { metadata: { labels } }, ...spec },
  }) as unknown as ReplicaSet;

/** Returns a summary of the planned steps, the requeue time and the status. */
function decided(owner: ReplicaSet, pods: readonly PodItem[]) {
  const { steps = [], status, requeueAtMs } = decideReplicas({ owner, pods, nowMs: NOW_MS, related: () => pods });
  const what = steps.map((step) => {
    if ('create' in step) return `create ${step.create.length}`;
    return 'remove' in step ? `remove ${step.remove.map(({ name }) => name).join()}` : 'write';
  });
  return { what: what.join('; '), requeueAtMs, status: status() };
}

const starting = { ready: false, readySinceMs: 0 };
const refused = Array.from({ length: 11 }, (_, i) =>
  aPod(`r${i}`, { phase: 'Failed', refused: true, createdMs: NOW_MS }),
);
const many = (count: number) => Array.from({ length: count }, (_, i) => aPod(`p${i}`));
const table: readonly [string, ReplicaSet, readonly PodItem[], string, number?][] = [
  ['nothing happens at the desired count', aSet({ replicas: 1 }), [aPod('a')], ''],
  ['the default is one replica', aSet({}), [], 'create 1'],
  ['a finished pod is replaced', aSet({ replicas: 1 }), [aPod('a', { phase: 'Failed' })], 'create 1'],
  ['a terminating pod is replaced', aSet({ replicas: 1 }), [aPod('a', { terminating: true })], 'create 1'],
  ['a burst creates 500 pods', aSet({ replicas: 2_000 }), [], 'create 500', NOW_MS + 100],
  ['the burst of a large owner is half its size', aSet({ replicas: 9_000 }), many(3_000), 'create 1500', NOW_MS + 100],
  ['a burst creates at most 5,000 pods', aSet({ replicas: 50_000 }), many(12_000), 'create 5000', NOW_MS + 100],
  ['the last burst needs no requeue', aSet({ replicas: 4_000 }), many(3_000), 'create 1000'],
  ['unready pods are deleted first', aSet({ replicas: 1 }), [aPod('a'), aPod('b', starting)], 'remove b'],
  ['a terminating owner creates no pods', aSet({ replicas: 5 }, { deletionTimestamp: 'x' }), [], ''],
  ['pods rejected by nodes cause a backoff', aSet({ replicas: 1 }), refused, '', NOW_MS + 2_000],
  [
    'minReadySeconds causes a requeue',
    aSet({ minReadySeconds: 5 }),
    [aPod('a', { readySinceMs: NOW_MS })],
    '',
    NOW_MS + 5_000,
  ],
];

for (const [title, owner, pods, what, requeueAtMs] of table)
  test(`replicas: ${title}`, (t) => {
    t.like(decided(owner, pods), { what, requeueAtMs });
  });

test('the status reflects the observed pods, not the planned steps', (t) => {
  const pods = [aPod('a'), aPod('b', starting), aPod('c', { labels: {} }), aPod('d', { terminating: true })];
  t.deepEqual(decided(aSet({ replicas: 9 }), pods).status, {
    availableReplicas: 2,
    fullyLabeledReplicas: 2,
    observedGeneration: 3,
    readyReplicas: 2,
    replicas: 3,
    terminatingReplicas: 1,
  });
});

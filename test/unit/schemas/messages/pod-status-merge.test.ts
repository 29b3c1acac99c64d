import test from 'ava';
import { agentFingerprint, mergePodStatus } from '../../../../schemas/messages/pod-status-merge.js';
import type { Pod, PodStatus } from '../../../../schemas/meta/object.js';

const aPod = (status: object, metadata: object = {}) =>
  ({ metadata: { uid: 'u', name: 'web', ...metadata }, spec: {}, status }) as unknown as Pod;
const condition = (type: string, more: object = {}) => ({ type, status: 'True', ...more });

test('a status report keeps conditions of other owners and the transition time of PodScheduled', (t) => {
  const gate = condition('example.com/gate');
  const pod = aPod({
    phase: 'Pending',
    conditions: [condition('PodScheduled', { lastTransitionTime: 'then' }), gate],
    nominatedNodeName: 'n',
  });
  const reported = {
    phase: 'Running',
    conditions: [condition('Ready'), condition('PodScheduled', { lastTransitionTime: 'now', observedGeneration: 2 })],
  };
  const merged = mergePodStatus(pod, reported as unknown as PodStatus)!;
  t.is(merged.nominatedNodeName, 'n');
  t.deepEqual(merged.conditions as unknown, [
    condition('Ready'),
    condition('PodScheduled', { lastTransitionTime: 'then', observedGeneration: 2 }),
    gate,
  ]);
});

test('a terminal phase does not change, and a repeated report commits nothing', (t) => {
  const pod = aPod({ phase: 'Failed', reason: 'Evicted' });
  t.is(mergePodStatus(pod, { phase: 'Running' }), undefined);
  t.is(mergePodStatus(pod, { phase: 'Succeeded' })?.phase, 'Failed');
  const merged = mergePodStatus(aPod({}), { phase: 'Running' })!;
  t.is(mergePodStatus(aPod(merged), { phase: 'Running' }), undefined);
  const stored = aPod({ ...merged, podIP: '10.0.0.1', phase: 'Running' });
  t.is(
    mergePodStatus(stored, { phase: 'Running', podIP: '10.0.0.1' }),
    undefined,
    'the same status with another key order',
  );
});

test('the agent fingerprint changes with deletion, labels and readiness gates, but not its own reports', (t) => {
  const base = agentFingerprint(aPod({ phase: 'Pending' }));
  t.is(agentFingerprint(aPod({ phase: 'Running', conditions: [condition('Ready')] })), base);
  t.not(agentFingerprint(aPod({ phase: 'Pending', conditions: [condition('example.com/gate')] })), base);
  t.not(agentFingerprint(aPod({ phase: 'Pending' }, { deletionTimestamp: 'now' })), base);
  t.not(agentFingerprint(aPod({ phase: 'Pending' }, { labels: { a: 'b' } })), base);
});

test('a stale copy of a foreign condition in a report does not overwrite the current one', (t) => {
  const gate = (status: string) => condition('example.com/archived', { status });
  const saved = { phase: 'Succeeded', conditions: [condition('Ready'), gate('False')] };
  const merged = mergePodStatus(
    aPod({ phase: 'Succeeded', conditions: [gate('True')] }),
    saved as unknown as PodStatus,
  )!;
  t.deepEqual(merged.conditions as unknown, [condition('Ready'), gate('True')]);
});

test("a report cannot change a pod's claims", (t) => {
  const resourceClaimStatuses = [{ name: 'gpu', resourceClaimName: 'own' }];
  const forged = {
    phase: 'Running' as const,
    resourceClaimStatuses: [{ name: 'gpu' }],
    extendedResourceClaimStatus: { resourceClaimName: 'other', requestMappings: [] },
  };
  t.deepEqual(mergePodStatus(aPod({ resourceClaimStatuses }), forged), { phase: 'Running', resourceClaimStatuses });
});

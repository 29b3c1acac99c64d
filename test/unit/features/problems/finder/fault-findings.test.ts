import test from 'ava';
import { findFaults } from '../../../../../features/problems/finder/fault-findings.js';
import { type ActivePodFault, faultCondition } from '../../../../../schemas/chaos/active-pod-faults.js';
import { FAULT_CONDITION } from '../../../../../schemas/messages/chaos.js';
import type { Pod } from '../../../../../schemas/meta/object.js';
import { objectStatus } from '../../../../../health/object-status.js';
import { anObject, inShop } from '../../../../harness/fixtures/rehearsal-manifests.js';

const ISOLATION: ActivePodFault = { id: 'a', action: 'isolate', endsAtMs: 60_000, description: 'isolated' };
const FREEZE: ActivePodFault = { id: 'b', action: 'freeze', endsAtMs: 10_000, description: 'frozen' };

function aReadyPod(faults: readonly ActivePodFault[], phase = 'Running'): Pod {
  const conditions = [
    { type: 'Ready', status: 'True' },
    { type: FAULT_CONDITION, status: 'True', lastTransitionTime: '1970-01-01T00:00:01Z', ...faultCondition(faults) },
  ];
  return anObject('v1', 'Pod', inShop('web'), { status: { phase, conditions } }) as Pod;
}

test('a finding names the faults that are still active, and expires even if the node never reports the end', (t) => {
  t.deepEqual(
    findFaults(aReadyPod([ISOLATION, FREEZE])).map(({ untilMs, cause }) => [untilMs, cause.split('the pod is ')[1]]),
    [
      [10_000, 'frozen until 1970-01-01T00:00:10Z, and isolated until 1970-01-01T00:01:00Z.'],
      [60_000, 'isolated until 1970-01-01T00:01:00Z.'],
    ],
  );
  t.deepEqual(findFaults(aReadyPod([])), []);
  t.deepEqual(findFaults(aReadyPod([ISOLATION], 'Succeeded')), []);
});

test('a ready pod with a fault is not shown as healthy', (t) => {
  t.deepEqual(objectStatus('pods', aReadyPod([ISOLATION]), 'Running'), { status: 'Isolated', health: 'warning' });
  t.deepEqual(objectStatus('pods', aReadyPod([]), 'Running'), { status: 'Running', health: 'ok' });
  const crashing = aReadyPod([ISOLATION]);
  Object.assign(crashing.status!, { containerStatuses: [{ state: { waiting: { reason: 'CrashLoopBackOff' } } }] });
  t.is(objectStatus('pods', crashing, 'CrashLoopBackOff').health, 'error');
});

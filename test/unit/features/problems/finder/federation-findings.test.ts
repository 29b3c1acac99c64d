import test from 'ava';
import { workloadStatusOf } from '../../../../../features/federation/controller/status/workload-status.js';
import { withPropagation } from '../../../../../features/problems/finder/federation-findings.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';

const START_MS = Date.UTC(2027, 0);
const MINUTE = 60_000;

/** Reports the updated pods of three, one report a minute. Returns the minute from which the result is a problem. */
function stuckFrom(type: string, reports: readonly number[], strategy = 'RollingUpdate', missing = 1): number[] {
  let workload: object = { metadata: { name: 'db', namespace: 'shop' }, spec: { updateStrategy: { type: strategy } } };
  for (const [minute, updated] of reports.entries()) {
    const isComplete = updated === 3;
    const available = isComplete ? 3 : 3 - missing;
    const members = [{ isObserved: true, desired: 3, replicas: 3, updated, ready: available, available, isComplete }];
    const report = { desired: 3, members, unplaced: 0, isComplete, problems: [], nowMs: START_MS + minute * MINUTE };
    workload = { ...workload, status: workloadStatusOf(type, workload as never, report as never) };
  }
  const findings = withPropagation(() => [])(workload as KubeObject);
  return findings.map(({ sinceMs, graceMs = 0 }) => (sinceMs + graceMs - START_MS) / MINUTE);
}

for (const type of ['statefulsets.apps', 'daemonsets.apps'])
  test(`a federated rollout of ${type} is a problem ten minutes after its last progress`, (t) => {
    t.deepEqual(stuckFrom(type, [0, 1, 1, 1]), [11]);
    t.deepEqual(stuckFrom(type, [0, 1, 1, 2]), [13]);
    t.deepEqual(stuckFrom(type, [0, 1, 1, 3]), []);
    t.deepEqual(stuckFrom(type, [0, 0], 'OnDelete', 0), []);
    t.deepEqual(stuckFrom(type, [0, 0], 'OnDelete', 1), [10]);
  });

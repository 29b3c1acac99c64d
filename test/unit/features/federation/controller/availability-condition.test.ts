import test from 'ava';
import { availabilityCondition } from '../../../../../features/federation/controller/status/availability-condition.js';

function conditionWith(available: number, silentMembers: readonly string[]) {
  const report = {
    desired: 2,
    members: [{ desired: 2, available }],
    unplaced: 0,
    problems: [],
    silentMembers,
    nowMs: 0,
  };
  return availabilityCondition({ kind: 'Deployment' } as never, report as never)[0];
}

test('the availability of a workload is unknown while a member that should run a copy is silent', (t) => {
  t.like(conditionWith(2, []), { status: 'True' });
  t.like(conditionWith(2, ['us']), { status: 'Unknown', message: 'no status from us' });
});

test('a silent member does not hide the replicas that another one lacks', (t) => {
  t.like(conditionWith(0, ['us']), { status: 'False', reason: 'NoneAvailable' });
});

import test from 'ava';
import { deploymentConditions } from '../../../../../features/federation/controller/status/deployment-conditions.js';
import type { Progress } from '../../../../../features/federation/controller/status/member-progress.js';
import { combineCounts, type Rollout } from '../../../../../features/federation/controller/status/replica-counts.js';
import type { Deployment } from '../../../../../schemas/meta/object.js';
import { fc } from '../../../../harness/fast-check.js';

const member = fc
  .tuple(fc.nat(3), fc.nat(4), fc.nat(4), fc.nat(4))
  .map(([desired, replicas, current, running]): Progress => {
    const [updated, available] = [Math.min(current, desired, replicas), Math.min(running, replicas)];
    const isComplete = updated === desired && replicas === desired && available === desired;
    return {
      isObserved: true,
      desired,
      replicas,
      updated,
      ready: available,
      available,
      isComplete,
      timeout: undefined,
    };
  });
const members = fc.array(member, { minLength: 1, maxLength: 3 });
const sum = (all: readonly Progress[], field: 'desired' | 'replicas' | 'updated' | 'available') =>
  all.reduce((total, one) => total + one[field], 0);

const rolloutOf = (all: readonly Progress[], desired: number, isDuplicated: boolean): Rollout => ({
  desired,
  members: all,
  unplaced: 0,
  isDuplicated,
  isComplete: all.every(({ isComplete }) => isComplete),
});

test("the counts of divided replicas are the members' sums", async (t) => {
  await fc.assert(
    fc.property(members, fc.nat(2), (all, unplaced) => {
      const counts = combineCounts({
        desired: sum(all, 'desired') + unplaced,
        members: all,
        unplaced,
        isDuplicated: false,
        isComplete: unplaced === 0 && all.every(({ isComplete }) => isComplete),
      });
      t.like(counts, {
        replicas: sum(all, 'replicas'),
        updated: sum(all, 'updated'),
        available: sum(all, 'available'),
      });
    }),
  );
});

test("kubectl's rule sees a finished rollout exactly when every member has finished, whatever its own replicas", async (t) => {
  await fc.assert(
    fc.property(members, fc.integer({ min: 1, max: 5 }), fc.boolean(), (all, desired, isDuplicated) => {
      const { replicas, updated, available } = combineCounts(rolloutOf(all, desired, isDuplicated));
      const looksFinished = updated >= desired && replicas <= updated && available >= updated;
      t.is(
        looksFinished,
        all.every(({ isComplete }) => isComplete),
      );
      if (looksFinished) t.deepEqual([replicas, updated, available], [desired, desired, desired]);
    }),
    { numRuns: 2_000 },
  );
});

test('an incomplete rollout counts only pods that exist', async (t) => {
  await fc.assert(
    fc.property(members, fc.nat(12), fc.boolean(), (all, desired, isDuplicated) => {
      const rollout = rolloutOf(all, desired, isDuplicated);
      fc.pre(!rollout.isComplete);
      for (const field of ['replicas', 'updated', 'available'] as const)
        t.true(combineCounts(rollout)[field] <= sum(all, field), field);
    }),
  );
});

test('a Deployment of ten that is overridden to one replica is Available only while a pod is', (t) => {
  const strategy = { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: '25%', maxSurge: '25%' } };
  const deployment = { metadata: {}, spec: { replicas: 10, strategy } } as Deployment;
  const statuses = [0, 1].map((available) => {
    const updating = { desired: 1, replicas: 2, updated: 1, ready: available, available } as Progress;
    const report = { ...rolloutOf([updating], 10, true), failure: undefined, nowMs: 0 };
    return deploymentConditions(deployment, combineCounts(report), report)[0]!.status;
  });
  t.deepEqual(statuses, ['False', 'True']);
});

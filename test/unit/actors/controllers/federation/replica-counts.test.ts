import test from 'ava';
import type { Progress } from '../../../../../actors/controllers/federation/status/member-progress.js';
import { combineCounts } from '../../../../../actors/controllers/federation/status/replica-counts.js';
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

test("the counts of divided replicas are the members' sums", (t) => {
  fc.assert(
    fc.property(members, fc.nat(2), (all, unplaced) => {
      const counts = combineCounts({
        desired: sum(all, 'desired') + unplaced,
        members: all,
        unplaced,
        isDuplicated: false,
      });
      t.like(counts, {
        replicas: sum(all, 'replicas'),
        updated: sum(all, 'updated'),
        available: sum(all, 'available'),
      });
    }),
  );
});

test("kubectl's rule sees a finished rollout exactly when every member has finished, whatever its own replicas", (t) => {
  fc.assert(
    fc.property(members, fc.integer({ min: 1, max: 5 }), fc.boolean(), (all, desired, isDuplicated) => {
      const { replicas, updated, available } = combineCounts({ desired, members: all, unplaced: 0, isDuplicated });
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

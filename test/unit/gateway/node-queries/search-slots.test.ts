import test from 'ava';
import { SearchSlots } from '../../../../gateway/node-queries/search-slots.js';

/** Returns how many slots the users get together. */
function takeAll(slots: SearchSlots, nameOf: (index: number) => string, groups: string[] = []): number {
  for (let taken = 0; ; taken++) {
    try {
      slots.take({ name: nameOf(taken), groups });
    } catch {
      return taken;
    }
  }
}

test("a namespace's service accounts share one user's slots, and the cluster has a reserve", (t) => {
  const slots = new SearchSlots(32, 8);
  const taken = [
    takeAll(slots, (i) => `system:serviceaccount:team-a:account-${i}`),
    takeAll(slots, (i) => `user-${i}`),
    takeAll(slots, (i) => `admin-${i}`, ['system:masters']),
  ];
  t.deepEqual(taken, [8, 24, 8]);
});

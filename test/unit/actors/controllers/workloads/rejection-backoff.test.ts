import test from 'ava';
import type { PodItem } from '../../../../../actors/controllers/pod-view.js';
import { rejectionBackoffMs } from '../../../../../actors/controllers/workloads/rejection-backoff.js';

const NOW = 1_000_000_000;
const refused = (count: number, agoMs = 0) =>
  Array.from({ length: count }, () => ({ refused: true, createdMs: NOW - agoMs }) as PodItem);

test('the backoff grows with the number of rejected pods, up to a minute', (t) => {
  t.is(rejectionBackoffMs(refused(9), 1, NOW), 0);
  t.is(rejectionBackoffMs(refused(10), 1, NOW), 1_000);
  t.is(rejectionBackoffMs(refused(13, 3_000), 1, NOW), 5_000);
  t.is(rejectionBackoffMs(refused(5_000), 1, NOW), 60_000);
  t.is(rejectionBackoffMs(refused(50, 700_000), 1, NOW), 0);
});

test('there is no backoff for about one rejection per replica, or for pods that failed on their own', (t) => {
  t.is(rejectionBackoffMs(refused(150), 100, NOW), 0);
  t.is(
    rejectionBackoffMs(
      Array.from({ length: 50 }, () => ({ refused: false, createdMs: NOW }) as PodItem),
      1,
      NOW,
    ),
    0,
  );
});

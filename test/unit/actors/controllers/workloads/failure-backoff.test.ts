import test from 'ava';
import { FailureBackoff } from '../../../../../actors/controllers/workloads/failure-backoff.js';

test('the first failed pod of a key is replaced at once, and later ones with exponential backoff', (t) => {
  const backOff = new FailureBackoff(4_000);
  let nowMs = 1_000_000;
  const waits = ['a', 'b', 'c', 'd', 'e'].map((pod) => {
    const backoffUntilMs = backOff.backoffUntilMs('n1', [pod], nowMs);
    const waitMs = backoffUntilMs - nowMs;
    nowMs = backoffUntilMs;
    return waitMs;
  });
  t.deepEqual(waits, [0, 1_000, 2_000, 4_000, 4_000]);
  t.is(backOff.backoffUntilMs('n1', ['e'], nowMs + 10_000), nowMs);
  t.is(backOff.backoffUntilMs('n2', ['x'], nowMs), nowMs);
  t.is(backOff.backoffUntilMs('n1', ['f'], nowMs + 8_001), nowMs + 8_001);
});

test('repeated checks of two failed pods with the same key do not extend the backoff', (t) => {
  const backOff = new FailureBackoff(900_000);
  backOff.backoffUntilMs('n1', ['first'], 0);
  t.is(backOff.backoffUntilMs('n1', ['new'], 0), 1_000);
  for (const nowMs of [500, 1_000, 2_000]) t.is(backOff.backoffUntilMs('n1', ['old', 'new'], nowMs), 1_000);
});

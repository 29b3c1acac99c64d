import test from 'ava';
import { ReservationTimes } from '../../../../../actors/scheduler/policies/reservation-times.js';
import type { ReservationRecord } from '../../../../../schemas/scheduling/queue-policy.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const START_MS = Date.UTC(2026, 5, 1) + 900;
const MAX_MS = 60_000;

/** Returns the records of an auctioneer that continues the reservation of `ml/g`. */
function resume(clock: ManualClock, records: readonly ReservationRecord[]): ReservationRecord[] {
  const times = new ReservationTimes(clock, MAX_MS, records);
  times.begin('ml/g');
  return times.records(() => true);
}

test('moves of the auctioneer neither shorten nor extend a reservation', (t) => {
  const clock = new ManualClock(START_MS);
  let records: ReservationRecord[] = [];
  for (let moves = 0; moves < 10; moves++) {
    records = resume(clock, records);
    clock.jump(1_100);
  }
  t.is(new ReservationTimes(clock, MAX_MS, records).leftMs('ml/g'), MAX_MS - 11_000);
});

test('a clock that is slightly behind continues a reservation, and one that is far behind ends it', (t) => {
  const records = resume(new ManualClock(START_MS), []);
  const leftMs = (behindMs: number) =>
    new ReservationTimes(new ManualClock(START_MS - behindMs), MAX_MS, records).leftMs('ml/g');
  t.deepEqual([leftMs(2_000), leftMs(3_600_000)], [MAX_MS, 0]);
});

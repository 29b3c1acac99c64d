import test from 'ava';
import { ProbeSchedule } from '../../../../../node-agent/network/machines/probe-schedule.js';

const HOUR_MS = 3_600_000;
const [settled, open, down] = [
  { isOpen: false, isAnswered: true },
  { isOpen: true, isAnswered: false },
  { isOpen: false, isAnswered: false },
];

/** Counts the probes of rounds that are 20 s apart. */
function count(schedule: ProbeSchedule, fromMs: number, toMs: number, choice: typeof settled) {
  const counts = { full: 0, small: 0, none: 0 };
  for (let nowMs = fromMs; nowMs < toMs; nowMs += 20_000) counts[schedule.next(nowMs, choice)]++;
  return [counts.full, counts.small];
}

test('a settled path gets a probe every five minutes, and a full-size one every four hours', (t) => {
  const schedule = new ProbeSchedule();
  count(schedule, 0, 24 * HOUR_MS, settled);
  t.deepEqual(count(schedule, 24 * HOUR_MS, 48 * HOUR_MS, settled), [6, 24 * 12 - 6]);
});

test('a peer that is down gets no small probes, which would pass a path with too small an MTU', (t) => {
  const schedule = new ProbeSchedule();
  count(schedule, 0, 24 * HOUR_MS, down);
  t.deepEqual(count(schedule, 24 * HOUR_MS, 48 * HOUR_MS, down), [6, 0]);
});

test('a lost probe is repeated at once, but only a changed path restarts the backoff', (t) => {
  const schedule = new ProbeSchedule();
  count(schedule, 0, 24 * HOUR_MS, settled);
  t.is(schedule.next(24 * HOUR_MS, open), 'full');
  t.deepEqual(count(schedule, 24 * HOUR_MS, 24 * HOUR_MS + 200_000, settled), [0, 0]);
  schedule.reset();
  t.deepEqual(count(schedule, 25 * HOUR_MS, 25 * HOUR_MS + 200_000, settled), [4, 0]);
});

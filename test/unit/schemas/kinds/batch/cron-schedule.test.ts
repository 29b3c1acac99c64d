import test from 'ava';
import { type Schedule, parseSchedule } from '../../../../../schemas/kinds/batch/cron-schedule.js';
import { formatTime } from '../../../../../schemas/meta/time.js';

const schedule = (text: string) => parseSchedule(text) as Schedule;
const ms = (text: string) => Date.parse(text);

function runsAfter(text: string, after: string, zone?: string, count = 3): string[] {
  const times: string[] = [];
  for (let dueMs = schedule(text).next(ms(after), zone); dueMs !== undefined && times.length < count;) {
    times.push(formatTime(dueMs));
    dueMs = schedule(text).next(dueMs, zone);
  }
  return times;
}

test('a time skipped by a DST change does not run, and a repeated time runs twice', (t) => {
  t.deepEqual(runsAfter('30 2 * * *', '2026-03-28T00:00:00Z', 'Europe/Berlin'), [
    '2026-03-28T01:30:00Z',
    '2026-03-30T00:30:00Z',
    '2026-03-31T00:30:00Z',
  ]);
  t.deepEqual(runsAfter('30 2 * * *', '2026-10-24T12:00:00Z', 'Europe/Berlin'), [
    '2026-10-25T00:30:00Z',
    '2026-10-25T01:30:00Z',
    '2026-10-26T01:30:00Z',
  ]);
  const change = (after: string) => schedule('30 2 * * *').clockChange(ms(after), 'Europe/Berlin');
  t.deepEqual(['2026-03-28T01:30:00Z', '2026-10-25T00:30:00Z', '2026-10-24T00:30:00Z'].map(change), [
    'skipped',
    'repeated',
    undefined,
  ]);
});

/** Kubernetes misses the first three of these runs. In the fourth case it adds a second run on the wrong day. */
const lostElsewhere: readonly [string, string, string, string, string][] = [
  ['clocks go forward at midnight', '0 9 * * fri', 'Africa/Cairo', '2026-04-18T00:00:00Z', '2026-04-24T06:00:00Z'],
  [
    'clocks go forward at midnight, with a day-of-month schedule',
    '0 9 29 * *',
    'Asia/Beirut',
    '2026-03-13T00:00:00Z',
    '2026-03-29T06:00:00Z',
  ],
  [
    'clocks change by half an hour',
    '0 23 * 10 0',
    'Australia/Lord_Howe',
    '2027-02-18T00:00:00Z',
    '2027-10-03T12:00:00Z',
  ],
  [
    'no extra run on the following day',
    '0 9 5 * *',
    'America/Santiago',
    '2026-09-05T14:00:00Z',
    '2026-10-05T12:00:00Z',
  ],
];

for (const [title, text, zone, after, next] of lostElsewhere) {
  test(`a run stays on its scheduled day across a DST change: ${title}`, (t) => {
    t.deepEqual(runsAfter(text, after, zone, 1), [next]);
  });
}

test('the search for the next run gives up after five years', (t) => {
  t.deepEqual(runsAfter('0 0 30 2 *', '2026-01-01T00:00:00Z', 'Europe/Berlin'), []);
  t.deepEqual(runsAfter('0 0 29 2 *', '2026-01-01T00:00:00Z', 'UTC', 1), ['2028-02-29T00:00:00Z']);
});

test('the latest missed run within a year is found without enumerating all runs', (t) => {
  const latest = (text: string, after: string, until: string, zone?: string) => {
    const dueMs = schedule(text).latest(ms(after), ms(until), zone);
    return dueMs === undefined ? undefined : formatTime(dueMs);
  };
  t.is(latest('* * * * *', '2025-01-01T00:00:00Z', '2026-01-01T00:00:30Z'), '2026-01-01T00:00:00Z');
  t.is(latest('0 3 * 1-6 *', '2025-01-01T00:00:00Z', '2025-12-31T00:00:00Z', 'Asia/Tokyo'), '2025-06-29T18:00:00Z');
  t.is(latest('0 3 * * *', '2026-01-01T03:00:00Z', '2026-01-02T02:59:59Z'), undefined);
  t.is(latest('0 3 * * *', '2026-01-01T03:00:00Z', '2026-01-02T03:00:00Z'), '2026-01-02T03:00:00Z');
  t.is(latest('@every 90m', '2026-01-01T00:00:00Z', '2026-01-01T05:00:00Z'), '2026-01-01T04:30:00Z');
  t.is(latest('@every 90m', '2026-01-01T00:00:00Z', '2026-01-01T01:00:00Z'), undefined);
});

import test from 'ava';
import { planNextRun } from '../../../../../features/backups/controller/backup-schedule.js';
import { retainClaim, withSnapshot } from '../../../../../features/backups/controller/retention.js';
import type { BackupPolicy, Catalog, Retention } from '../../../../../schemas/backups/backup-policy.js';
import { describeRetention, holdRetention } from '../../../../../schemas/backups/held-retention.js';
import type { VolumeSnapshot as Snapshot } from '../../../../../schemas/backups/volume-backup.js';

const at = (hour: string, targetId = 'a'): Snapshot => ({
  id: hour,
  tag: hour,
  time: `2025-${hour}:00:00Z`,
  bytes: 1,
  repository: 'r',
  targetId,
  method: 'Pause',
  node: 'n',
});
const keptOf = (added: Snapshot[], keep: Retention, cluster: Snapshot[] = []) =>
  added
    .reduce<Catalog<Snapshot>>(
      (catalog, one) => retainClaim({ snapshots: withSnapshot(catalog, one) }, keep, cluster),
      {},
    )
    .snapshots!.map(({ id }) => id);

test('daily backups thin out to the first of each week and month', (t) => {
  const days = Array.from({ length: 100 }, (_, i) =>
    at(new Date(Date.UTC(2025, 0, i + 1, 3)).toISOString().slice(5, 13)),
  );
  t.is(
    keptOf(days, { last: 1, daily: 2, weekly: 2, monthly: 3 }).join(' '),
    '02-01T03 03-01T03 03-31T03 04-01T03 04-07T03 04-09T03 04-10T03',
  );
});

test("neither later backups of one day nor a long outage displace a day's first snapshot", (t) => {
  const added = ['01-01T03', '09-01T03', '09-01T10', '09-01T11'].map((hour) => at(hour));
  t.deepEqual(keptOf(added, { last: 1, daily: 2 }), ['01-01T03', '09-01T03', '09-01T11']);
});

test("what a cluster's snapshot needs is kept, and so are the snapshots of an earlier target", (t) => {
  const added = [at('01-01T03', 'old'), at('01-02T03'), at('01-05T03'), at('01-06T03')];
  t.deepEqual(keptOf(added, { last: 1 }, [at('01-04T03')]), ['01-01T03', '01-02T03', '01-06T03']);
});

test('a failed run is repeated after an hour for the missing claims, unless a whole run is due', (t) => {
  const lastScheduleTime = at('01-01T02').time;
  const spec = { schedule: '0 3 * * *', timeZone: 'Europe/Berlin' };
  const plan = (failure: object | undefined, now: string) =>
    planNextRun({ spec, status: { lastScheduleTime, failure } } as BackupPolicy, Date.parse(at(now).time));
  const whole = (hour: string) => ({ dueMs: Date.parse(at(hour).time), spec: { allNamespaces: true } });
  t.deepEqual(plan(undefined, '01-01T04'), whole('01-02T02'));
  t.like(plan(at('01-01T04'), '01-01T04'), {
    dueMs: whole('01-01T05').dueMs,
    spec: { missingSince: lastScheduleTime },
  });
  t.deepEqual(plan(at('01-01T04'), '01-09T00'), whole('01-02T02'));
  t.deepEqual(plan(undefined, '01-01T00'), whole('01-01T00'), 'the clock was set back');
});

test("what a cluster's snapshot needs follows from the positions, even if the clock was set back", (t) => {
  const run = (hour: string, sequence: number) => ({ ...at(hour), position: { term: 0, sequence } });
  const added = [run('06-01T03', 1), run('01-01T03', 2), run('01-02T03', 3)];
  t.deepEqual(keptOf(added, { last: 1 }, [run('06-01T03', 1)]), ['06-01T03', '01-02T03']);
});

test('a shorter retention takes effect after seven days, which a jump of the clock cannot skip', (t) => {
  const DAY_MS = 86_400_000;
  let policy = {
    spec: { keep: { last: 1 } },
    status: { retention: { keep: { last: 5, monthly: 6 } } },
  } as BackupPolicy;
  const onDay = (day: number, keep = policy.spec.keep) => {
    policy = { ...policy, spec: { ...policy.spec, keep } };
    policy = { ...policy, status: { retention: holdRetention(policy, day * DAY_MS) } };
    return describeRetention(policy);
  };
  t.is(onDay(10), '1 (5,6m stays in effect for 7 more days)');
  t.regex(onDay(10.9), /7 more/);
  t.regex(onDay(400), /6 more/);
  t.regex(onDay(11), /6 more/);
  t.regex(onDay(12, { last: 2 }), /^2 .* 5 more/);
  t.regex(onDay(13, { last: 1 }), /7 more/, 'a further shortening starts again');
  t.deepEqual([14, 15, 16, 17, 18, 19, 20].map((day) => onDay(day)).slice(-2), [
    '1 (5,6m stays in effect for 1 more day)',
    '1',
  ]);
  t.is(onDay(21, { last: 9 }), '9');
});

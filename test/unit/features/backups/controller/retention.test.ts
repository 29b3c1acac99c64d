import test from 'ava';
import { planNextRun } from '../../../../../features/backups/controller/backup-queue.js';
import { addSnapshot } from '../../../../../features/backups/controller/retention.js';
import type { BackupPolicy, Catalog, Retention, Snapshot } from '../../../../../schemas/backups/backup-policy.js';

const at = (hour: string, targetId = 'a'): Snapshot => ({
  id: hour,
  tag: hour,
  time: `2025-${hour}:00:00Z`,
  bytes: 1,
  repository: 'r',
  targetId,
});
const keptOf = (added: Snapshot[], keep: Retention, cluster: Snapshot[] = []) =>
  added
    .reduce<Catalog<Snapshot>>((catalog, one) => addSnapshot(catalog, one, keep, cluster), {})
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

/** What the backup controller does once a user has changed the target, or repaired a claim. */
import test from 'ava';
import { planNextRun } from '../../../../../features/backups/controller/backup-schedule.js';
import { recordCurrentTarget } from '../../../../../features/backups/controller/current-target.js';
import { shouldRetryEarly } from '../../../../../features/backups/controller/early-retry.js';
import { summarizeBackup } from '../../../../../schemas/backups/claim-backup.js';

const at = (minute: number): string => `2027-01-01T03:${String(minute).padStart(2, '0')}:00Z`;
const NOW_MS = Date.parse(at(30));
const POLICY = {
  spec: { schedule: '0 3 * * *', targetId: 'new' },
  status: { lastScheduleTime: at(0), failure: { time: at(5), message: 'failed to back up blog/uploads' } },
};

function viewOf(items: Record<string, object>) {
  return { get: (key: string) => items[key], all: () => Object.entries(items), by: () => Object.values(items) };
}

function viewsWith(statuses: Record<string, object>, runs: readonly object[] = []) {
  const records = Object.entries(statuses).map(([name, status]) => [
    `blog/${name}`,
    { metadata: { namespace: 'blog', name, uid: name }, status },
  ]);
  return {
    policies: viewOf({ default: POLICY }),
    records: viewOf(Object.fromEntries(records)),
    runs: viewOf(Object.fromEntries(runs.entries())),
    claims: viewOf({ 'blog/uploads': {}, 'blog/db': {} }),
    pods: viewOf({}),
    workloads: [],
  };
}

const isRetried = (statuses: Record<string, object>, runs?: readonly object[]): boolean =>
  shouldRetryEarly(viewsWith(statuses, runs) as never, POLICY as never, NOW_MS);

const REPAIRED = { result: 'BackedUp', time: at(20) };
const FAILED = { result: 'Failed', time: at(5) };

const aRetry = (minute: number) => ({
  metadata: { creationTimestamp: at(minute) },
  spec: { missingSince: at(0) },
  status: { completionTime: at(minute) },
});

test("the cluster's failed backup is repeated at once when the last failing claim has been backed up", (t) => {
  t.true(isRetried({ uploads: REPAIRED }));
  t.true(isRetried({ uploads: REPAIRED, deleted: FAILED }));
  t.false(isRetried({ uploads: REPAIRED, db: FAILED }));
  t.false(isRetried({ db: { result: 'BackedUp', time: at(2) } }));
  const { dueMs, spec } = planNextRun(POLICY as never, NOW_MS, true);
  t.true(dueMs <= NOW_MS);
  t.is(spec.missingSince, at(0));
});

test('one success causes one early retry, and a namespace can cause only a few in an hour', (t) => {
  t.false(isRetried({ uploads: REPAIRED }, [aRetry(21)]));
  t.true(isRetried({ uploads: REPAIRED }, [aRetry(10), aRetry(11)]));
  t.false(isRetried({ uploads: REPAIRED }, [aRetry(10), aRetry(11), aRetry(12)]));
});

test("a user who cannot read the policy sees that a claim's snapshots are in an earlier target", async (t) => {
  let status: object = { result: 'BackedUp', claimUid: 'db', snapshots: [{ targetId: 'old', time: at(0) }] };
  let writes = 0;
  const client = {
    async updateStatus(_type: string, _key: string, _uid: string, change: (record: object) => object) {
      status = change({ status });
      writes++;
    },
  };
  const reconcile = () => recordCurrentTarget({ views: viewsWith({ db: status }), client } as never, 'blog/db');
  await reconcile();
  await reconcile();
  t.is(writes, 1);
  t.like(summarizeBackup({ uid: 'db' }, status), {
    state: 'NoBackup',
    message: 'its snapshots are in an earlier target',
  });
});

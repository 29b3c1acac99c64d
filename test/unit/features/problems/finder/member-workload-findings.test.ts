import test from 'ava';
import { workloadStatusOf } from '../../../../../features/federation/controller/status/workload-status.js';
import { rules } from '../../../../../features/problems/finder/rules.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { formatTime } from '../../../../../schemas/meta/time.js';

const START_MS = Date.UTC(2027, 0);
const MINUTE = 60_000;
const metadata = { name: 'web', namespace: 'shop', generation: 1, creationTimestamp: formatTime(START_MS) };
const unreachable = { members: [], problems: [{ reason: 'ClustersUnreachable', message: 'unreachable: eu' }] };

/** Returns each finding's reason, and the minute from which it is a problem. Leaves out those that need an Event. */
async function problemsOf(type: string, object: object, federated = 'true'): Promise<string[]> {
  const lookup = async () => ({ metadata: { labels: { 'troupe.dev/federated': federated } } }) as never;
  const problems: string[] = [];
  for (const finding of rules.find((rule) => rule.type === type)!.find(object as KubeObject)) {
    if (finding.event?.isRequired || (await finding.unless?.(lookup, async () => [], START_MS))) continue;
    problems.push(`${finding.reason} ${(finding.sinceMs + (finding.graceMs ?? 0) - START_MS) / MINUTE}`);
  }
  return problems;
}

/** Reports the available pods of three, one report a minute. `changes` apply to the last. */
function after(type: string, reports: readonly number[], changes: object = {}): Promise<string[]> {
  const kind = type === 'daemonsets.apps' ? 'DaemonSet' : 'Other';
  let workload: object = { kind, metadata, spec: { replicas: 3, strategy: { type: 'Recreate' } } };
  for (const [minute, available] of reports.entries()) {
    const isComplete = available === 3;
    const members = [
      { isObserved: true, desired: 3, replicas: 3, updated: 3, ready: available, available, isComplete },
    ];
    const common = { desired: 3, members, unplaced: 0, isComplete, problems: [], nowMs: START_MS + minute * MINUTE };
    const report = { ...common, ...(minute === reports.length - 1 && changes) };
    workload = { ...workload, status: workloadStatusOf(type, workload as never, report as never) };
  }
  return problemsOf(type, workload);
}

for (const type of [
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'replicasets.apps',
  'replicationcontrollers',
])
  test(`one of the federated ${type} that lacks replicas is one problem, after a grace period`, async (t) => {
    t.deepEqual(await after(type, [3, 0, 1, 0]), ['WorkloadDown 3']);
    t.deepEqual(await after(type, [3, 3], unreachable), ['WorkloadDown 3']);
    t.deepEqual(await after(type, [3, 2], { rejection: 'exceeded quota' }), ['CreateFailed 3']);
    t.regex((await after(type, [3, 2])).join(), /^(NotReady|RolloutStuck) 11$/);
    t.deepEqual(await after(type, [3, 0, 3]), []);
  });

test('without a reachable member, a DaemonSet is down, and a workload that is scaled to zero is not', async (t) => {
  t.deepEqual(await after('daemonsets.apps', [3, 3], { ...unreachable, desired: 0 }), ['WorkloadDown 3']);
  t.deepEqual(await after('deployments.apps', [3, 3], { ...unreachable, desired: 0 }), []);
});

test('a workload that is down is not reported beside its Placement, or beside its pods in sites', async (t) => {
  const problems = [{ reason: 'ApplyFailed', message: 'rejected by eu' }];
  t.deepEqual(await after('deployments.apps', [3, 0], { problems }), ['PlacementFailing 2']);
  t.deepEqual(await after('deployments.apps', [3, 0], { isInSites: true }), []);
});

test('a federated CronJob is a problem once its first run after the last success is over', async (t) => {
  const check = (status: object, spec: object = {}, federated?: string) =>
    problemsOf('cronjobs.batch', { metadata, spec: { schedule: '*/10 * * * *', ...spec }, status }, federated);
  const runAt = (minute: number) => ({ name: `web-${START_MS / MINUTE + minute}` });
  t.deepEqual(await check({}), ['JobFailed 12']);
  t.deepEqual(await check({ active: [runAt(20)] }), ['JobFailed 12']);
  t.deepEqual(await check({ active: [runAt(10), runAt(20)] }), ['NotReady 50']);
  t.deepEqual(await check({ lastSuccessfulTime: formatTime(START_MS + 21 * MINUTE) }), ['JobFailed 32']);
  t.deepEqual(await check({ lastSuccessfulTime: formatTime(START_MS + 61 * MINUTE), active: [runAt(10)] }), [
    'NotReady 50',
  ]);
  t.deepEqual(await check({}, { suspend: true }), []);
  t.deepEqual(await check({}, {}, 'sites'), []);
});

test('a federated Job that gets no pod is a problem', async (t) => {
  t.deepEqual(await problemsOf('jobs.batch', { metadata, spec: {} }), ['CreateFailed 2']);
  t.deepEqual(await problemsOf('jobs.batch', { metadata, spec: {}, status: { active: 1 } }), ['NotReady 10']);
  t.deepEqual(await problemsOf('jobs.batch', { metadata, spec: {}, status: { active: 1, ready: 1 } }), []);
  t.deepEqual(await problemsOf('jobs.batch', { metadata, spec: {} }, 'sites'), []);
});

test('a pending claim is no problem of the hub', async (t) => {
  const claim = { metadata, spec: {}, status: { phase: 'Pending' } };
  t.deepEqual(await problemsOf('persistentvolumeclaims', claim), []);
  t.deepEqual(await problemsOf('persistentvolumeclaims', claim, 'sites'), ['ClaimPending 5']);
});

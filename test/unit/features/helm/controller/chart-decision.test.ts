import test from 'ava';
import { stepOf } from '../../../../../features/helm/controller/member-rejections.js';
import { formatRetryNote } from '../../../../../schemas/federation/federation-report.js';
import {
  type ChartFacts,
  decideChart,
  hashInputs,
  statusAfterFailure,
} from '../../../../../features/helm/controller/chart-decision.js';
import { findInHelmChart } from '../../../../../features/problems/finder/helm-findings.js';
import type { HelmChart, HelmChartSpec, HelmChartStatus } from '../../../../../schemas/helm/helm-chart.js';

const NOW_MS = 1_800_000_000_000;
const metadata = {
  name: 'app',
  namespace: 'default',
  uid: '1',
  resourceVersion: '1',
  generation: 1,
  creationTimestamp: '2027-01-01T00:00:00Z',
};
const chartOf = (status: HelmChartStatus = {}, spec: Partial<HelmChartSpec> = {}): HelmChart => ({
  apiVersion: 'helm.troupe.dev/v1',
  kind: 'HelmChart',
  metadata,
  spec: { serviceAccountName: 'installer', ...spec },
  status,
});
/** Oldest first. A status that starts with `!` is a revision that no HelmChart created. */
const history = (...statuses: string[]) =>
  statuses
    .map((status, i) => ({
      secretName: '',
      number: i + 1,
      status: status.replace('!', ''),
      isOurs: !status.startsWith('!'),
    }))
    .reverse();
const decide = (chart: HelmChart, facts: Partial<ChartFacts>) =>
  decideChart(chart, { inputs: 'now', revisions: [], rival: undefined, awaited: [], nowMs: NOW_MS, ...facts });

const applied = chartOf({ appliedInputs: 'now', revision: 1 });
const failure = { reason: 'UpgradeFailed', message: 'a hook failed' };
const failed = chartOf(statusAfterFailure(chartOf({ revision: 1 }), failure, 'now', NOW_MS));
const later = NOW_MS + 2_000;

const cases: readonly (readonly [string, HelmChart, Partial<ChartFacts>, string])[] = [
  ['a new HelmChart', chartOf(), {}, 'deploy'],
  ['unchanged inputs', applied, { revisions: history('deployed') }, 'Deployed'],
  [
    'an object that a member rejects',
    applied,
    { revisions: history('deployed'), rejection: { ready: 'False', message: 'no' } },
    'PlacementFailed',
  ],
  [
    'no reachable member',
    applied,
    { revisions: history('deployed'), rejection: { ready: 'Unknown', message: 'no' } },
    'PlacementUnknown',
  ],
  ['changed inputs', applied, { revisions: history('deployed'), inputs: 'next' }, 'deploy'],
  ['a release that was uninstalled by hand', applied, {}, 'deploy'],
  ['a release that was rolled back', applied, { revisions: history('superseded', '!deployed') }, 'Deployed'],
  ['a rollback in progress', applied, { revisions: history('superseded', '!pending-rollback') }, 'Deployed'],
  ['a failed rollback that left nothing deployed', applied, { revisions: history('superseded', '!failed') }, 'deploy'],
  ['a recent failure', failed, { revisions: history('deployed', 'failed') }, 'UpgradeFailed'],
  ['a failure whose retry is due', failed, { revisions: history('deployed', 'failed'), nowMs: later }, 'deploy'],
  ['a failure after the clock was set back', failed, { nowMs: NOW_MS - 3_600_000 }, 'deploy'],
  ['a failure with other inputs', failed, { inputs: 'next' }, 'deploy'],
  [
    'a failure that was rolled back',
    failed,
    { revisions: history('superseded', 'failed', '!deployed'), nowMs: later },
    'RolledBack',
  ],
  ['a failure to take over a release', failed, { revisions: history('!deployed'), nowMs: later }, 'deploy'],
  ['a second HelmChart for a release', chartOf(), { rival: 'default/first' }, 'ReleaseConflict'],
  ['a suspended HelmChart', chartOf({}, { suspend: true }), {}, 'Suspended'],
  ['a missing dependency', chartOf(), { awaited: ['default/db'] }, 'DependencyNotReady'],
];

for (const [title, chart, facts, expected] of cases)
  test(`${title} results in ${expected}, and the status does not change that`, (t) => {
    const decision = decide(chart, facts);
    t.is(decision.kind === 'deploy' ? 'deploy' : decision.status.conditions?.[0]?.reason, expected);
    if (decision.kind === 'report') t.deepEqual(decide({ ...chart, status: decision.status }, facts), decision);
  });

test('the inputs ignore key order, scheduling fields and Secrets with ignoreUpdates', (t) => {
  const hash = (spec: Partial<HelmChartSpec>, digest = '1') => hashInputs(chartOf({}, spec), () => digest);
  t.is(hash({ values: { a: 1, b: 2 } }), hash({ values: { b: 2, a: 1 }, suspend: true, deletionPolicy: 'Uninstall' }));
  t.not(hash({ values: { a: 1 } }), hash({ values: { a: 2 } }));
  t.not(hash({ valuesSecrets: [{ name: 's' }] }), hash({ valuesSecrets: [{ name: 's' }] }, '2'));
  const valuesSecrets = [{ name: 's', ignoreUpdates: true }];
  t.is(hash({ valuesSecrets }), hash({ valuesSecrets }, '2'));
});

test('retries slow down to five minutes, and a long error is shortened', (t) => {
  const delayAfter = (failures: number, reason: string) => {
    const status = statusAfterFailure(
      chartOf({ failures, failedInputs: 'now' }),
      { reason, message: 'x'.repeat(1e6) },
      'now',
      NOW_MS,
    );
    t.is(status.lastError?.length, 2_001);
    return (Date.parse(status.nextAttemptTime!) - NOW_MS) / 1_000;
  };
  t.deepEqual(
    [delayAfter(1, 'UpgradeFailed'), delayAfter(5_000, 'UpgradeFailed'), delayAfter(50, 'HelmNotFound')],
    [4, 300, 20],
  );
  t.deepEqual([delayAfter(6, 'Interrupted'), delayAfter(50, 'Interrupted')], [20, 300]);
});

test('a failure and a missing dependency are problems, and a suspension is not', (t) => {
  const causes = (chart: HelmChart, facts: Partial<ChartFacts>) => {
    const decision = decide(chart, facts);
    return findInHelmChart({ ...chart, status: decision.kind === 'report' ? decision.status : {} }).map(
      ({ cause }) => cause,
    );
  };
  t.deepEqual(causes(failed, {}), ['The release is not installed as specified: a hook failed.']);
  t.regex(causes(chartOf(), { awaited: ['default/db'] }).join(), /default\/db/);
  t.deepEqual(causes(chartOf({}, { suspend: true }), {}), []);
});

function waitFor(chart: HelmChart, message: string, nowMs: number, reason = 'Progressing'): HelmChart {
  const rejection = { ready: 'Unknown', message, step: stepOf({ object: 'Deployment/web', reason, message }) } as const;
  const decision = decide(chart, { revisions: history('deployed'), rejection, nowMs });
  return { ...chart, status: decision.kind === 'report' ? decision.status : undefined } as HelmChart;
}
const sinceOf = ({ status }: HelmChart) => status?.conditions?.[0]?.lastTransitionTime;

test('the wait for members starts again when the rollout reaches others, and only then', (t) => {
  const first = waitFor(applied, 'waiting for canary', NOW_MS);
  t.is(sinceOf(waitFor(first, 'waiting for canary', NOW_MS + 60_000)), sinceOf(first));
  t.not(sinceOf(waitFor(first, 'waiting for east', NOW_MS + 60_000)), sinceOf(first));
});

test('neither a retried error nor a return to an earlier step is progress', (t) => {
  const first = waitFor(applied, 'waiting for east', NOW_MS);
  const retried = waitFor(first, `waiting for east${formatRetryNote('east', 'port 40001; reset')}`, NOW_MS + 1_000);
  t.is(sinceOf(retried), sinceOf(first));
  t.regex(retried.status!.conditions![0]!.message, /port 40001/);

  const lasting = waitFor(retried, 'an error persists: port 40002', NOW_MS + 2_000, 'ApplyRetrying');
  const again = waitFor(lasting, 'an error persists: port 40003', NOW_MS + 3_000, 'ApplyRetrying');
  t.is(sinceOf(waitFor(again, 'waiting for east', NOW_MS + 4_000)), sinceOf(lasting));
});

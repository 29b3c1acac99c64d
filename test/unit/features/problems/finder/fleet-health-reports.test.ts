import test from 'ava';
import { findFleetFaults } from '../../../../../features/problems/finder/fleet-health-reports.js';
import type { ProblemScope } from '../../../../../features/problems/finder/problem-scope.js';
import { SAFE } from '../../../../../schemas/fleet/fleet-health.js';
import type { MachineSummary } from '../../../../../schemas/fleet/machine-summary.js';
import {
  HEALTH_STALE_MS,
  type PublishedHealth,
  withPublishedLoss,
} from '../../../../../schemas/fleet/published-health.js';

const NOW_MS = 1_000_000;
const message = 'etcd on m2 does not respond';
const degraded: PublishedHealth = {
  publisher: 'm1',
  timeMs: NOW_MS,
  faultsSinceMs: NOW_MS - 30_000,
  faults: [{ machine: 'm2', part: 'voter', message, fix: 'read the log' }],
  voters: { m1: { verdict: 'unsafe', reasons: [message] }, m2: SAFE },
};

async function problemsOf(record: object, nowMs = NOW_MS, mayListNodes = true): Promise<string[]> {
  const metadata = { creationTimestamp: '1970-01-01T00:00:00Z' };
  const secret = { metadata, data: { record: btoa(JSON.stringify(record)) } };
  const scope = { includes: async () => mayListNodes, lookup: async () => secret } as unknown as ProblemScope;
  const reports = await findFleetFaults(scope, nowMs);
  return reports.map(({ owner, finding }) => `${owner.name} ${finding.reason}: ${finding.cause}`);
}

test('a lasting fault is a problem that names the nodes to keep on, for those who may list nodes', async (t) => {
  t.deepEqual(await problemsOf(degraded), [`m2 ControlPlaneDegraded: ${message}. Do not switch off m1.`]);
  t.deepEqual(await problemsOf({ ...degraded, faultsSinceMs: NOW_MS }), []);
  t.deepEqual(await problemsOf(degraded, NOW_MS, false), []);
});

test('a stale or malformed record is a problem', async (t) => {
  t.regex((await problemsOf(degraded, NOW_MS + 2 * HEALTH_STALE_MS)).join(), /ControlPlaneHealthUnknown/);
  t.regex((await problemsOf({ ...degraded, voters: { m1: null } })).join(), /ControlPlaneHealthUnknown/);
});

test('a record that is missing, stale or from the future calls no machine safe', (t) => {
  const machines = ['m1', 'm2'].map((name) => ({ name, role: 'control', address: '' }) as MachineSummary);
  const verdicts = (health: PublishedHealth | undefined, nowMs: number): string =>
    withPublishedLoss(machines, health, nowMs)
      .map(({ loss }) => loss?.verdict)
      .join();
  t.is(verdicts(degraded, NOW_MS), 'unsafe,safe');
  t.is(verdicts(undefined, NOW_MS), 'unknown,unknown');
  for (const sign of [1, -1]) t.is(verdicts(degraded, NOW_MS + sign * 2 * HEALTH_STALE_MS), 'unknown,unknown');
});

test('a machine that is down is not among the nodes to keep on', async (t) => {
  const faults = [{ machine: 'm2', part: 'machine', message: 'm2 does not respond', fix: 'start it' }];
  const voters = { m1: degraded.voters['m1'], m2: degraded.voters['m1'] };
  t.regex((await problemsOf({ ...degraded, faults, voters })).join(), /Do not switch off m1\.$/);
});

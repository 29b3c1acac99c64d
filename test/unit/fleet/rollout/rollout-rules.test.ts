import test from 'ava';
import { describeRollout, rolloutLines } from '../../../../cli/commands/fleet/rollout-view.js';
import type { Rollout, UpgradeReport } from '../../../../fleet/rollout/rollout.js';
import { coveredBy, readWorkers } from '../../../../fleet/rollout/rollout-records.js';
import {
  advance,
  applyReport,
  findStageProblem,
  resumeRollout,
  SETTLE_MS,
  SILENCE_MAX_MS,
  stateOf,
  stopRollout,
  type Worker,
} from '../../../../fleet/rollout/rollout-rules.js';
import { findHostProblem } from '../../../../fleet/rollout/start-rollout.js';
import type { FleetRecords } from '../../../../fleet/state/fleet-records.js';

const fresh: Rollout = {
  package: { manifest: '{"name":"0.3.0-0123456789ab"}', signature: '' },
  stages: [['canary'], [':rest']],
  maxUnavailable: 2,
  phase: 'Running',
  succeeded: 0,
  machines: {},
};
const timeoutMs = 180_000;

/** c1 and c2 are canaries. The third name is also a property of every object. */
const fleetWith = (changes: Record<string, Worker['availability']> = {}): Worker[] =>
  [['c1', 'canary'], ['c2', 'canary'], ['constructor', 'shop'], ['s2', 'shop'], ['w1']].map(([name, site]) => ({
    name: name!,
    site,
    availability: Object.hasOwn(changes, name!) ? changes[name!]! : 'Pending',
  }));
const all = fleetWith();
const statesOf = (rollout: Rollout, workers = all) => workers.map((worker) => stateOf(rollout, worker)).join(' ');
const report = (rollout: Rollout, name: string, state: UpgradeReport['state'], nowMs = 1) =>
  applyReport(rollout, name, { offeredMs: 1, state, message: 'why' }, { nowMs, timeoutMs });
const started = advance(fresh, all, 1);

test('a stage begins only when the previous one has succeeded, and never exceeds the limit', (t) => {
  t.is(statesOf(started), 'Downloading Downloading Pending Pending Pending');
  const half = advance(report(started, 'c1', 'Upgraded'), all, 1);
  t.is(statesOf(half), 'Upgraded Downloading Pending Pending Pending');
  const second = advance(report(half, 'c2', 'Upgraded'), all, 1);
  t.is(statesOf(second), 'Upgraded Upgraded Downloading Downloading Pending');
  t.deepEqual(advance(second, all, 2), second);
});

test("the workers that share a site's address are upgraded one after the other, with a pause", (t) => {
  const workers = all.map((worker) => ({ ...worker, sharesAddress: worker.site === 'canary' }));
  const first = advance(fresh, workers, 1);
  t.is(statesOf(advance(first, workers, 2)), 'Downloading Pending Pending Pending Pending');
  const upgraded = report(first, 'c1', 'Upgraded');
  t.is(statesOf(advance(upgraded, workers, SETTLE_MS)), 'Upgraded Pending Pending Pending Pending');
  t.is(statesOf(advance(upgraded, workers, SETTLE_MS + 1)), 'Upgraded Downloading Pending Pending Pending');
});

test('a worker that runs an earlier version again is not shown as upgraded', (t) => {
  const manifest = JSON.stringify({ name: '0.3.0-0123456789ab', release: { version: '0.3.0' } });
  const rollout = { ...report(started, 'c1', 'Upgraded'), package: { manifest, signature: '' } };
  const shown = (version: string) => describeRollout(rollout, [{ ...all[0]!, version }]).machines[0]!.state;
  t.deepEqual(['0.3.0', '0.2.0'].map(shown), ['Upgraded', 'Reverted']);
});

test('an offline machine does not block its stage, and is upgraded when it returns', (t) => {
  const workers = fleetWith({ c2: 'Offline' });
  let rollout = fresh;
  for (const name of ['c1', 'constructor', 's2', 'w1'])
    rollout = report(advance(rollout, workers, 1), name, 'Upgraded');
  rollout = advance(rollout, workers, 1);
  t.like(describeRollout(rollout, workers), { phase: 'Complete', stages: [{ counts: { Upgraded: 1, Offline: 1 } }] });
  t.is(statesOf(advance(rollout, all, 2)), 'Upgraded Downloading Upgraded Upgraded Upgraded');
});

test('a stage in which no machine was upgraded does not succeed, and the status explains why', (t) => {
  const workers = fleetWith({ c1: 'Manual', c2: 'Offline' });
  const rollout = advance(fresh, workers, 1);
  t.is(statesOf(rollout, workers), 'Manual Offline Pending Pending Pending');
  const text = rolloutLines(describeRollout(rollout, workers)).join('\n');
  t.regex(text, /stage 1 needs one upgraded worker/);
  t.regex(text, /^c1 +canary +1 +Manual .*`troupe upgrade`/m);
  t.is(advance(report(report(started, 'c1', 'Newer'), 'c2', 'Newer'), all, 1).succeeded, 0);
});

test('a machine frees its slot if it goes offline while downloading or is removed, but not while restarting', (t) => {
  const workers = fleetWith({ c1: 'Offline', c2: 'Offline' });
  const restarting = report(started, 'c1', 'Restarting');
  t.is(statesOf(advance(restarting, workers, 2), workers), 'Restarting Offline Pending Pending Pending');
  t.deepEqual(Object.keys(advance(restarting, all.slice(1), 2).machines), ['c2']);
});

test('a machine that stops reporting halts the rollout, and progress extends its deadline', (t) => {
  const rollout = report(report(started, 'c1', 'Restarting'), 'c2', 'Downloading', SILENCE_MAX_MS);
  t.is(advance(rollout, all, SILENCE_MAX_MS + timeoutMs).phase, 'Running');
  t.like(advance(rollout, all, SILENCE_MAX_MS + timeoutMs + 2), {
    phase: 'Halted',
    message: 'c1 failed: it stopped reporting while restarting',
  });
});

test('a failure halts the rollout and withdraws downloads; resuming retries or skips the machine', (t) => {
  const halted = advance(report(started, 'c1', 'Failed'), all, 2);
  t.like(halted, { phase: 'Halted', message: 'c1 failed: why' });
  t.is(statesOf(halted), 'Failed Pending Pending Pending Pending');
  t.is(statesOf(advance(resumeRollout(halted, false), all, 3)), 'Downloading Downloading Pending Pending Pending');
  t.is(statesOf(advance(resumeRollout(halted, true), all, 3)), 'Skipped Downloading Pending Pending Pending');
});

test('after a pause or an abort no machine may restart, but outcomes are recorded', (t) => {
  for (const phase of ['Paused', 'Aborted'] as const) {
    const stopped = advance(stopRollout(report(started, 'c1', 'Restarting'), phase), all, 2);
    t.is(statesOf(report(stopped, 'c2', 'Restarting')), 'Restarting Pending Pending Pending Pending');
    t.deepEqual(report(stopped, 'c1', 'Restarting').machines, {});
    t.is(statesOf(report(stopped, 'c1', 'Upgraded')), 'Upgraded Pending Pending Pending Pending');
    t.is(report(stopped, 'c1', 'Failed').phase, phase === 'Paused' ? 'Halted' : 'Aborted');
  }
});

test('a report without a matching offer changes nothing', (t) => {
  t.is(report(started, 's2', 'Failed'), started);
  const later = advance(fresh, all, 2);
  t.is(report(later, 'c1', 'Upgraded'), later);
});

test('workers that no stage selects are left alone', (t) => {
  const rollout = advance({ ...fresh, stages: [[':no-site']] }, all, 1);
  t.is(statesOf(advance(report(rollout, 'w1', 'Upgraded'), all, 2)), 'Pending Pending Pending Pending Upgraded');
});

test('stages that repeat a site or select nothing are refused', (t) => {
  t.is(findStageProblem([['canary', ':no-site'], [':rest']], all), undefined);
  t.is(findStageProblem([['canary'], ['canary']], all), 'canary is listed twice');
  t.is(findStageProblem([['canry'], [':rest']], all), 'canry selects no worker');
  t.is(findStageProblem([['canary', 'shop', ':no-site'], [':rest']], all), ':rest selects no worker');
});

test('a rollout starts only if every host supports rollouts and accepts the version', (t) => {
  const own = { version: '0.5.0', format: 4, formatOldest: 1 };
  const host = (version: string, format: number) => ({ role: 'host', name: `m${format}`, version, format }) as const;
  t.is(findHostProblem([host('0.4.0', 3)], own), undefined);
  t.regex(findHostProblem([host('0.4.0', 3), host('0.3.0', 2)], own)!, /upgrade the control-plane nodes first/);
  t.regex(findHostProblem([host('0.1.0', 3)], own)!, /m3 runs a version older than/);
  t.regex(findHostProblem([], own)!, /no host/);
});

test('a rollout covers the workers that joined before it, and those of 0.1.0 need a manual upgrade', async (t) => {
  const machine = (name: string, ms = 0) => ({ name, since: new Date(ms).toISOString(), keys: {} });
  const node = (name: string, status: string, version: string) => ({
    metadata: { name },
    status: { conditions: [{ type: 'Ready', status }], nodeInfo: { kubeletVersion: `v1.36.0+troupe.${version}` } },
  });
  const nodes = [node('a', 'True', '0.10.0'), node('b', 'Unknown', '0.2.0'), node('c', 'True', '0.1.0')];
  const machines = [...['a', 'b', 'c', 'd'].map((name) => machine(name)), machine('late', 6)];
  const covered = coveredBy(5, [{ ...machine('m1'), address: '10.0.0.1' }, ...machines]);
  const workers = await readWorkers({ nodes: async () => nodes } as unknown as FleetRecords, covered);
  t.is(statesOf(fresh, workers), 'Pending Offline Manual Offline');
});

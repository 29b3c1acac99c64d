import test from 'ava';
import { type FaultRecord, hasFailed, reportLines, type RunReport, slowestOf } from '../../../chaos/report.js';

const kill: FaultRecord = { atMs: 5_000, action: 'kill host *', struck: 'host h2', recoveryMs: 2_345 };
const quick: FaultRecord = { atMs: 9_000, action: 'kill shard pods#*', struck: 'shard pods#4', recoveryMs: 200 };
const leftOut: FaultRecord = { atMs: 9_500, action: 'kill host *', why: 'host h1 is left alone' };
const held = { name: 'every shard has an owner', verdict: 'held', detail: '313 shards' } as const;

const aReport = (facts: Partial<RunReport> = {}): RunReport => ({
  cluster: 'troupe',
  seed: 7,
  lastedMs: 60_000,
  endedEarly: false,
  faults: [kill, quick, leftOut],
  checks: [held],
  traffic: { acknowledged: 100, unknown: 1, refused: 0, longestPauseMs: 1_500, slowestWriteMs: 2_100 },
  ...facts,
});

test('a report lists faults and their targets, check results and the slowest recovery', (t) => {
  const text = reportLines(aReport()).join('\n');
  t.regex(text, /seed 7: 2 faults in 60\.0 s\n/);
  t.regex(text, /5\.0 s +kill host \* +host h2 +2\.3 s/);
  t.regex(text, /skipped: host h1 is left alone +-/);
  t.regex(text, /every shard has an owner +held +313 shards/);
  t.regex(text, /100 acknowledged, 1 with unknown outcome/);
  t.regex(text, /Slowest recovery: 2\.3 s, from kill host \* \(host h2\) at 5\.0 s\npassed$/);
});

test('a broken invariant fails a run, and one that could not be checked does not', (t) => {
  t.false(hasFailed(aReport({ checks: [held, { ...held, verdict: 'not checked' }] })));
  t.true(hasFailed(aReport({ checks: [held, { ...held, verdict: 'broken' }] })));
});

test('a fault without recovery fails a run, and a skipped fault does not', (t) => {
  const stuck: FaultRecord = { ...kill, recoveryMs: undefined };
  t.false(hasFailed(aReport()));
  t.true(hasFailed(aReport({ faults: [quick, stuck] })));
  t.regex(reportLines(aReport({ faults: [stuck] })).join('\n'), /host h2 +NOT[^]*FAILED$/);
});

test('without a recovery there is no slowest one', (t) => {
  t.is(slowestOf([leftOut]), undefined);
  t.regex(reportLines(aReport({ faults: [] })).join('\n'), /Slowest recovery: no recovery was observed/);
});

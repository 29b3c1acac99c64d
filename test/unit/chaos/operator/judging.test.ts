/** What `troupe chaos operator` learns from runs without faults, and what it then counts as a difference. */
import test from 'ava';
import { listCases } from '../../../../chaos/operator/cases.js';
import { Baseline, type LearningRun } from '../../../../chaos/operator/judge/baseline.js';
import { findDifferences } from '../../../../chaos/operator/judge/differences.js';
import { judgeFaultlessRuns, requireReady } from '../../../../chaos/operator/judge/faultless-runs.js';
import { Masks } from '../../../../chaos/operator/judge/masks.js';
import { isSparedCondition, isSparedObject } from '../../../../chaos/operator/judge/missed-step.js';
import { findingOf } from '../../../../chaos/operator/judge/operator-finding.js';
import { findBreaches } from '../../../../chaos/operator/judge/relations.js';
import { reportOf } from '../../../../chaos/operator/report.js';
import { Stalls } from '../../../../chaos/operator/run/stalls.js';
import { quietMsOf } from '../../../../chaos/operator/run/step-conditions.js';
import type { Write } from '../../../../chaos/operator/run/write-recorder.js';
import { DEFAULT_TIMES, type IgnoreRule, type Scenario, START } from '../../../../chaos/operator/scenario/scenario.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

const aMap = (name: string, rest: object = {}, metadata: object = {}, kind = 'ConfigMap') =>
  ({ apiVersion: 'v1', kind, metadata: { name, namespace: 'default', ...metadata }, ...rest }) as KubeObject;
const aWrite = (object: KubeObject, step = 0) => ({ step, verb: 'create', type: 'configmaps', object }) as Write;
const aStep = (objects: KubeObject[], hasCreated = false) => ({
  objects,
  hasCreated,
  durationMs: 0,
  silenceMs: 0,
  watchedTypes: new Set<string>(),
});
const aScenario = (rest: Partial<Scenario>): Scenario => ({
  directory: '.',
  setup: [],
  env: {},
  steps: [START],
  ignore: [],
  ...DEFAULT_TIMES,
  ...rest,
});

/** `objectsOf` gives the result of each of three runs. */
function learn(objectsOf: (run: number) => KubeObject[], ignore: IgnoreRule[] = []) {
  const runOf = (objects: KubeObject[]): LearningRun => ({
    steps: [aStep(objects)],
    writes: objects.map((it) => aWrite(it)),
    refusals: [],
  });
  const baseline = new Baseline([0, 1, 2].map(objectsOf).map(runOf), aScenario({ ignore }));
  return (objects: KubeObject[], isAfterDeletion = false): string => {
    const actual = baseline.stateOf(objects);
    const differences = findDifferences(baseline.expectedAfter(0), actual, baseline.masks);
    if (differences.length === 0) return 'same';
    const { type, message } = findingOf(differences, actual, isAfterDeletion);
    return `${type}: ${message}`;
  };
}

test('history, times, UIDs and the order of list items are no difference', (t) => {
  const [http, dns] = [
    { name: 'http', port: 80 },
    { name: 'dns', port: 53 },
  ];
  const judge = learn(() => [
    aMap('a', { ports: [http, dns], note: 'at 2031-05-01T00:00:00Z' }, { generation: 1, finalizers: ['x', 'y'] }),
  ]);
  t.is(
    judge([
      aMap('a', { ports: [dns, http], note: 'at 2031-05-02T10:00:00.5Z' }, { generation: 7, finalizers: ['y', 'x'] }),
    ]),
    'same',
  );
  t.regex(judge([aMap('a', { ports: [dns, { ...http, port: 81 }] })]), /ports\[http\].port is "81" instead of "80"/);
});

test('a value that varies may be any, but must exist, and that of a Secret is not shown', (t) => {
  const aSecret = (data: object) => [aMap('a', { data }, {}, 'Secret')];
  const judge = learn((run) => aSecret({ password: `p${run}`, user: 'me' }));
  t.is(judge(aSecret({ password: 'other', user: 'me' })), 'same');
  t.is(
    judge(aSecret({ user: 'me' })),
    'different-result: Secret default/a: .data.password is absent instead of "(hidden)"',
  );
});

test('random keys mask their map, and a field that is only sometimes there masks nothing else', (t) => {
  const judge = learn((run) => [
    aMap('a', { members: { [`id${run}`]: 'up' }, status: { phase: 'Ready', ...(run === 0 && { note: 'slow' }) } }),
  ]);
  t.is(judge([aMap('a', { members: { id9: 'up' }, status: { phase: 'Ready' } })]), 'same');
  t.regex(judge([aMap('a', { members: { id9: 'up' }, status: { phase: 'Failed' } })]), /status.phase/);
});

test('generated and random names are matched by their prefix, so that a second one is a duplicate', (t) => {
  const objectsOf = (run: number) => [aMap(`job${run}aaaa`, {}, { generateName: 'job' }), aMap(`key-a${run}`)];
  const judge = learn(objectsOf);
  t.is(judge(objectsOf(8)), 'same');
  t.regex(judge([...objectsOf(8), aMap('key-a9')]), /^duplicate: ConfigMap default.key-\* exists 2 times instead of 1/);
});

test('what remains after a deletion is an orphan, or waits for a finalizer', (t) => {
  const judge = learn(() => [aMap('a')]);
  t.regex(judge([aMap('a'), aMap('b')], true), /^orphan/);
  t.regex(
    judge([aMap('a'), aMap('b', {}, { deletionTimestamp: 'now', finalizers: ['x'] })], true),
    /^stuck-finalizer.*waits for x/,
  );
});

test('runs that disagree about an object are refused, unless it is ignored', (t) => {
  const objectsOf = (run: number) => (run === 0 ? [aMap('a')] : [aMap('a'), aMap('b')]);
  t.throws(() => learn(objectsOf), { message: /different objects after step 0.*ConfigMap default.b/s });
  t.is(learn(objectsOf, [{ kind: 'ConfigMap', name: 'b', path: '' }])([aMap('a')]), 'same');
});

test('only writes that all runs share are cases, and only an update can be missed', (t) => {
  const object = aMap('a');
  const apply = { title: '', action: { kind: 'apply', objects: [] }, until: [] } as const;
  const runs = [2, 3, 2].map((count) => ({
    steps: [false, true, false, false].map((hasCreated) => aStep([object], hasCreated)),
    writes: Array.from({ length: count }, () => aWrite(object, 1)),
    refusals: [],
  }));
  const scenario = aScenario({ steps: [START, apply, apply, apply] });
  const ofWrite = (n: number) =>
    ['kill', 'timeout', 'fail'].map((fault) => `${fault}:1:create:configmaps/default/a:${n}`);
  t.deepEqual(
    listCases(new Baseline(runs, scenario), scenario).map(({ id }) => id),
    ['miss:2', 'down:1', 'down:2', 'down:3', ...ofWrite(1), ...ofWrite(2)],
  );
});

test('values that vary must still be equal, change and stay as they do without faults', (t) => {
  const objectsOf = (server: string, client: string, second: number) => [
    aMap('server', { data: { password: server } }, {}, 'Secret'),
    aMap('client', { data: { password: client } }, {}, 'Secret'),
    aMap('web', { spec: { restartedAt: `2031-05-01T00:00:0${second}Z` } }, {}, 'Deployment'),
  ];
  const runs = ['a', 'b', 'c'].map((password) => {
    const [created, updated] = [objectsOf(password, password, 1), objectsOf(password, password, 2)];
    return {
      steps: [[], created, updated].map((it) => aStep(it)),
      writes: created.map((it) => aWrite(it)),
      refusals: [],
    };
  });
  const baseline = new Baseline(runs, aScenario({ steps: [START, START, START] }));
  function judge(objects: KubeObject[]): string {
    const [before, after] = [baseline.stateOf(objectsOf('x', 'x', 5)), baseline.stateOf(objects)];
    const breaches = findBreaches(baseline.relations[2]!, before, after, baseline.masks);
    return breaches.length > 0 ? findingOf(breaches, after, false).message : 'same';
  }
  t.is(judge(objectsOf('x', 'x', 6)), 'same');
  t.is(
    judge(objectsOf('x', 'x', 5)),
    'Deployment default/web: .spec.restartedAt has not changed in this step, but should have',
  );
  t.regex(judge(objectsOf('x', 'y', 6)), /client: .data.password differs from .data.password of Secret default.server/);
  t.regex(judge(objectsOf('y', 'y', 6)), /^Secret default.server: .data.password has changed in this step/);
});

test('a time that is rewritten in a loop is a finding, and a heartbeat is not', (t) => {
  const object = aMap('a', { status: { seen: '2031-05-01T00:00:00Z' } });
  function judge(counts: number[], ignore: IgnoreRule[] = []): string {
    const runs = counts.map((length) => {
      const writes = Array.from({ length }, () => aWrite(object));
      return { steps: [{ ...aStep([object]), idle: { durationMs: 4_500, writes } }], writes, refusals: [] };
    });
    return judgeFaultlessRuns(new Baseline(runs, aScenario({ ignore }))).result;
  }
  t.is(judge([4, 4, 4]), 'failed');
  t.is(judge([4, 2, 4]), 'not confirmed');
  t.is(judge([2, 2, 2]), 'passed');
  t.is(judge([4, 4, 4], [{ kind: 'ConfigMap', name: undefined, path: '.status.seen' }]), 'passed');
});

test('a sample that does not become ready stops the sweep, and extra creations are named', (t) => {
  const object = aMap('a', { status: { conditions: [{ type: 'Ready', status: 'False', message: 'no Secret' }] } });
  const apply = { title: 'apply', action: { kind: 'apply', objects: [object] }, until: [] } as const;
  const run = { steps: [aStep([]), aStep([object])], writes: [aWrite(object, 1)], refusals: [] };
  const scenario = aScenario({ steps: [START, apply] });
  const baseline = new Baseline([run, run, run], scenario);
  t.throws(() => requireReady(baseline, scenario), {
    message: /default.a is not Ready after step 1 .apply.: no Secret/,
  });
  t.notThrows(() => requireReady(baseline, aScenario({ steps: [START, { ...apply, check: 'true' }] })));
  t.is(baseline.findExtraCreation(run.writes), undefined);
  t.is(
    baseline.findExtraCreation([...run.writes, ...run.writes]),
    'it creates ConfigMap default/a 2 times instead of 1',
  );
});

test('a sweep with a case that was not run has not passed', (t) => {
  const baseline = new Baseline([{ steps: [aStep([])], writes: [], refusals: [] }], aScenario({}));
  const verdictOf = (...results: ('passed' | 'not run')[]): string =>
    reportOf({ baseline, results: results.map((result) => ({ id: 'a', result, story: [] })) }, false).verdict;
  t.deepEqual(
    [verdictOf('passed'), verdictOf('passed', 'not run'), verdictOf('not run')],
    ['passed', 'incomplete', 'untested'],
  );
});

test('after a missed step, only a condition that came and went with it may be absent', (t) => {
  const aState = (text: string) => {
    const conditions = text === 'absent' ? [] : [{ type: 'Suspended', status: text.split('/')[0], reason: text }];
    return new Map([['Job default/a', [aMap('a', { status: { conditions } }, {}, 'Job')]]]);
  };
  function isExcused(course: string, result: string): boolean {
    const [before, after, next, expected = next] = course.split(' ').map(aState);
    const missed = { before: before!, after: after!, next: next! };
    const differences = findDifferences(expected!, aState(result), new Masks([]));
    t.true(differences.length > 0);
    return differences.every((it) => isSparedCondition(it, missed, expected!, aState(result)));
  }
  t.true(isExcused('absent True False', 'absent'));
  t.false(isExcused('absent True False', 'True'));
  t.false(isExcused('absent True True', 'absent'));
  t.false(isExcused('absent absent False', 'absent'), 'a refusal is missing');
  t.false(isExcused('absent True False/Resumed False/Refused', 'absent'), 'a later refusal is missing');
  t.false(isExcused('False True False', 'absent'));
});

test('after a missed step, only as many claims may be absent as it has brought, and no objects of other kinds', (t) => {
  const isExcused = (kind: string, left: number) => {
    const aState = (length: number) =>
      new Map([[`${kind} default/a`, Array.from({ length }, () => aMap('a', {}, {}, kind))]]);
    const missed = { before: aState(1), after: aState(2), next: aState(2) };
    return isSparedObject(findDifferences(aState(2), aState(left), new Masks([]))[0]!, missed);
  };
  t.deepEqual(
    [0, 1, 3].map((left) => isExcused('PersistentVolumeClaim', left)),
    [false, true, false],
  );
  for (const kind of ['ConfigMap', 'Job', 'Service']) t.false(isExcused(kind, 1), kind);
});

test('the time in which the command was starved is no silence', (t) => {
  const stalls = new Stalls();
  for (const nowMs of [0, 150, 30_250, 30_400]) stalls.tick(nowMs);
  const quietSince = (disturbedMs: number) => {
    const runningMsSince = (startMs: number) => stalls.runningMs(startMs, 30_500);
    const idle = { mirror: { changedMs: 0 }, proxy: { watches: { dueMs: 0 } }, operatorReadyMs: 0 };
    return quietMsOf({ ...idle, disturbedMs, runningMsSince } as never);
  };
  t.deepEqual([0, 20_000, 30_400].map(quietSince), [500, 250, 100]);
});

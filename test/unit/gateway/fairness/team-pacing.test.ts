import test from 'ava';
import { TeamPacing, teamOf } from '../../../../gateway/fairness/team-pacing.js';

const LARGE = 3_000_000;

function aPacing() {
  let nowMs = 0;
  const [atTurnEnd, timers, log] = [new Array<() => void>(), new Array<[number, () => void]>(), new Array<string>()];
  const after = (ms: number, fn: () => void) => {
    timers.push([ms, fn]);
    return { cancel: () => undefined };
  };
  const measuring: (() => void)[] = [];
  const measure = (done: (cpuMs: number) => void, sinceMs = nowMs) => void measuring.push(() => done(nowMs - sinceMs));
  const pacing = new TeamPacing(
    { monotonic: () => nowMs, after },
    { measure, afterThisTurn: (fn) => void atTurnEnd.push(fn) },
  );
  return {
    log,
    send(team: string, costMs: number, bodyBytes = 0) {
      const onDecided = (rejection: string | undefined) => {
        log.push(rejection ?? `${team} at ${nowMs}`);
        if (!rejection) nowMs += costMs;
      };
      const decision = pacing.enter(team, { bodyBytes, onDecided });
      if (decision === 'go') onDecided(undefined);
      for (const fn of measuring.splice(0)) fn();
      return decision;
    },
    endTurn() {
      for (const fn of atTurnEnd.splice(0)) fn();
    },
    endPause(lateMs = 0) {
      const [ms, fn] = timers.shift()!;
      nowMs += ms + lateMs;
      fn();
    },
  };
}

test("a namespace's service accounts are one team, and the cluster's components are none", (t) => {
  t.is(teamOf('system:serviceaccount:a:one'), teamOf('system:serviceaccount:a:two'));
  t.not(teamOf('system:serviceaccount:a:one'), teamOf('system:serviceaccount:b:one'));
  t.deepEqual(['ann', 'system:node:a', 'system:serviceaccount:kube-system:a'].map(teamOf), [
    'ann',
    undefined,
    undefined,
  ]);
});

test('a team pauses after an expensive request, while another team goes on', (t) => {
  const pacing = aPacing();
  pacing.send('b', 0);
  for (let i = 0; i < 3; i++) pacing.send('a', 200);
  pacing.endTurn();
  pacing.send('b', 0);
  pacing.endPause();
  t.deepEqual(pacing.log, ['b at 0', 'a at 0', 'a at 200', 'b at 400', 'a at 1000']);
});

test('a team that is alone does not pause, but its large requests start in separate turns', (t) => {
  const pacing = aPacing();
  t.deepEqual([pacing.send('a', 200, LARGE), pacing.send('a', 200, LARGE)], ['go', 'wait']);
  pacing.endTurn();
  pacing.endPause();
  t.deepEqual(pacing.log, ['a at 0', 'a at 200']);
});

test('cheap requests never wait', (t) => {
  const pacing = aPacing();
  for (let i = 0; i < 1_000; i++) {
    t.is(pacing.send(i % 3 ? 'a' : 'b', 1), 'go');
    if (i % 16 === 0) pacing.endTurn();
  }
});

test("a team's waiting requests are bounded in bytes and in time", (t) => {
  const pacing = aPacing();
  t.is(Array.from({ length: 30 }, () => pacing.send('a', 200, LARGE)).indexOf('refuse'), 23);
  pacing.endTurn();
  pacing.endPause(20_000);
  t.is(pacing.log.filter((line) => line === 'time-out').length, 22);
});

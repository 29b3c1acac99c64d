import test from 'ava';
import type { Spec } from '../../harness/programs/ginkgo-report.js';
import { type Expectation, judgeSpecs } from '../../checks/api/kubernetes-specs/judge-specs.js';

const known: Expectation = { titles: ['logs'], state: 'failed', message: '404', cause: 'They are not served' };
const judge = (state: Spec['state'], message: string, ...expectations: Expectation[]) =>
  judgeSpecs(
    ['node logs'],
    { specs: [{ text: 'node logs', state, message }], hasSucceeded: state !== 'failed' },
    expectations,
  );

test('a failure or a skip passes only if it is listed with that state and message', (t) => {
  t.true(judge('failed', 'got 404', known).isPassed);
  t.false(judge('failed', 'got 500', known).isPassed);
  t.false(judge('skipped', 'got 404', known).isPassed);
  t.false(judge('failed', 'got 404').isPassed);
  t.false(judge('skipped', 'needs zones').isPassed);
});

test('an unexpected pass is reported, and fails the check unless the list allows it', (t) => {
  t.true(judge('passed', '').isPassed);
  t.false(judge('passed', '', known).isPassed);
  t.like(judge('passed', '', { ...known, mayPass: true }), {
    isPassed: true,
    lines: ['Unexpectedly passed: node logs'],
  });
});

test('a spec that did not run, or an error of the suite, fails the check', (t) => {
  t.false(judgeSpecs(['node logs'], { specs: [], hasSucceeded: true }, []).isPassed);
  t.false(judgeSpecs([], { specs: [], hasSucceeded: false }, []).isPassed);
});

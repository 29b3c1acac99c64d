import test from 'ava';
import { judgeSuite } from '../../checks/api/envtest/judge-suite.js';
import type { Spec } from '../../harness/programs/ginkgo-report.js';

function passes(states: readonly Spec['state'][], { hasSucceeded = true, isFocused = false } = {}): boolean {
  const specs = states.map((state, index) => ({ text: `spec ${index}`, state, message: '' }));
  return judgeSuite({ specs, hasSucceeded }, { specCount: 2, failures: { 'spec 0': 'known' } }, isFocused).isPassed;
}

test('only listed specs may fail', (t) => {
  t.true(passes(['passed', 'passed', 'skipped']));
  t.true(passes(['failed', 'passed'], { hasSucceeded: false }));
  t.false(passes(['passed', 'failed'], { hasSucceeded: false }));
});

test('a suite fails if it skips specs, or exits with an error that no spec explains', (t) => {
  t.false(passes(['passed', 'skipped']));
  t.true(passes(['passed', 'skipped'], { isFocused: true }));
  t.false(passes(['skipped', 'skipped'], { isFocused: true }));
  t.false(passes(['passed', 'passed'], { hasSucceeded: false }));
});

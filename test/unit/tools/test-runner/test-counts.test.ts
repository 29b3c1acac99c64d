import test from 'ava';
import { countsOf, hasCrash } from '../../../../tools/test-runner/test-counts.js';

test('counts come from the summary of the ava report, and uncaught exceptions count as failures', (t) => {
  t.deepEqual(
    countsOf(
      '  ✔ 5 tests passed is a title\n  ─\n\n  \u001B[31m1 test failed\u001B[39m\n  12 tests passed\n  3 tests skipped\n  1 uncaught exception\n',
    ),
    { passed: 12, failed: 2, skipped: 3 },
  );
  t.deepEqual(countsOf('  ✔ a\n  ✔ b\n  ✘ [fail]: c\n  ─\n\n  1 test failed\n'), { passed: 2, failed: 1, skipped: 0 });
  t.deepEqual(countsOf('  No tests found'), { passed: 0, failed: 0, skipped: 0 });
});

test('a dead process and a missing summary are crashes, and a failed test is none', (t) => {
  t.true(hasCrash('  ✘ build/test/unit/actors.test.mjs exited due to SIGABRT\n  ─\n'));
  t.true(hasCrash(''));
  t.false(hasCrash('  ✘ [fail]: a\n  ─\n\n  1 test failed\n'));
});

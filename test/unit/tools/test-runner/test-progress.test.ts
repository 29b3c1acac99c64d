import test from 'ava';
import { TestProgress } from '../../../../tools/test-runner/test-progress.js';

test('only passed tests and their logs can be omitted, and each file is counted once', (t) => {
  const progress = new TestProgress(5);
  const passed = ['  ✔ unit › a › one', '    ℹ a log', '', '      its second paragraph'];
  const others = ['  ✘ [fail]: unit › a › two', '    ℹ its log', '  - [skip] unit › b › three', '  1 test failed'];
  t.deepEqual(
    [...passed, ...others].filter((line) => progress.add(line)),
    passed,
  );
  t.is(progress.describe(15_000), '[15 s] file 2 of 5; passed: 1, failed: 1');
});

import test from 'ava';
import { isNewEnough } from '../../../../tools/test-runner/test-kubectl.js';

test('kubectl 1.32 is new enough, but an older or missing one is not', (t) => {
  t.deepEqual(['v1.32.4-dispatcher', 'v1.32.3+ds', 'v2.0.0', 'v1.20.2', undefined].map(isNewEnough), [
    true,
    true,
    true,
    false,
    false,
  ]);
});

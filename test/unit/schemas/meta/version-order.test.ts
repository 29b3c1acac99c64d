import test from 'ava';
import { byPreference } from '../../../../schemas/meta/version-order.js';

test('versions sort as GA, beta, alpha, newest first, then all others by name', (t) => {
  const documented = 'v10 v2 v1 v11beta2 v10beta3 v3beta1 v12alpha1 v11alpha2 foo1 foo10'.split(' ');
  t.deepEqual([...documented].reverse().sort(byPreference), documented);
});

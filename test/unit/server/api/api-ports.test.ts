import test from 'ava';
import { apiPortsOf } from '../../../../server/api/api-ports.js';

test('an explicitly requested port is the only candidate', (t) => {
  t.deepEqual(apiPortsOf(7443, 6443), [7443]);
  t.deepEqual(apiPortsOf(0, 6443), [0]);
});

test('without a requested port, the previous port is tried first, then ports from 6443 up', (t) => {
  t.deepEqual(apiPortsOf(undefined, undefined).slice(0, 3), [6443, 6444, 6445]);
  t.deepEqual(apiPortsOf(undefined, 7443).slice(0, 3), [7443, 6443, 6444]);
  t.deepEqual(apiPortsOf(undefined, 6444).slice(0, 3), [6444, 6443, 6445]);
  t.is(apiPortsOf(undefined, 7443).at(-1), 0);
});

import test from 'ava';
import { apiPortsOf } from '../../../../server/api/api-ports.js';

test('a port that was asked for is the only one that will do', (t) => {
  t.deepEqual(apiPortsOf(7443, 6443), [7443]);
  t.deepEqual(apiPortsOf(0, 6443), [0]);
});

test('a start that names no port takes that of the last start, else the first free one from 6443 on', (t) => {
  t.deepEqual(apiPortsOf(undefined, undefined).slice(0, 3), [6443, 6444, 6445]);
  t.deepEqual(apiPortsOf(undefined, 7443).slice(0, 3), [7443, 6443, 6444]);
  t.deepEqual(apiPortsOf(undefined, 6444).slice(0, 3), [6444, 6443, 6445]);
  t.is(apiPortsOf(undefined, 7443).at(-1), 0);
});

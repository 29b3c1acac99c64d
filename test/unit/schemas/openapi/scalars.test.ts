import test from 'ava';
import { scalarChecks } from '../../../../schemas/openapi/scalars.js';

test('the maximum int64 is restored from the rounded value that an older version stored', (t) => {
  t.is(JSON.stringify(scalarChecks.int64(2 ** 63, 'int64')), '9223372036854775807');
});

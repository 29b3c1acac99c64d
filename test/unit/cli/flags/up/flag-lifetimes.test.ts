import test from 'ava';
import { FLAGS_BY_LIFETIME } from '../../../../../cli/flags/up/flag-lifetimes.js';
import { createUpParser } from '../../../../../cli/flags/up/flag-values.js';

test('every flag of `up` has exactly one lifetime', (t) => {
  const flags = createUpParser().options.map(({ long }) => long!);
  t.deepEqual<string[], string[]>(Object.values(FLAGS_BY_LIFETIME).flat().toSorted(), flags.toSorted());
});

import test from 'ava';
import { KEY_TABLE } from '../../../../compose/convert/key-table.js';
import { REFUSALS, WARNINGS } from '../../../../compose/convert/reasons.js';
import { codesBelow, quoted, rowsBelow } from '../../../harness/compose-reference.js';

test('the reference lists each key of the table once, with its handling and reason', (t) => {
  const listed = (heading: string, prefix: string) =>
    rowsBelow(heading).flatMap(([keys, handling = '', result]) => {
      const reason = handling.trim() === 'Mapped' ? '' : quoted(result)[0];
      return quoted(keys).map((key) => `${prefix}${key} ${handling.trim().toLowerCase()} ${reason}`);
    });
  t.deepEqual(
    [...listed('Top level', ''), ...listed('Services', 'services.*.')].sort(),
    [...KEY_TABLE].map(([key, rule]) => `${key} ${rule.handling} ${'code' in rule ? rule.code : ''}`).sort(),
  );
});

test('the reference explains every refusal and every warning', (t) => {
  t.deepEqual(codesBelow('Refusals'), Object.keys(REFUSALS));
  t.deepEqual(codesBelow('Warnings'), Object.keys(WARNINGS));
});

import test from 'ava';
import { valuesAt } from '../../../../schemas/custom/json-path.js';
import { parseJsonPath } from '../../../../schemas/custom/json-path-parser.js';

const data = {
  metadata: { annotations: { 'a.b/c': 'dotted' } },
  list: [
    { name: 'a', size: 1, on: true },
    { name: 'b', size: 2 },
  ],
  numbers: [1, 2, 3, 4],
  empty: null,
};

const found = (path: string) => valuesAt(data, parseJsonPath(path)!);

test('a path selects fields, list items and items that match a filter', (t) => {
  t.deepEqual(found('.list[1].name'), ['b']);
  t.deepEqual(found('.metadata.annotations.a\\.b/c'), ['dotted']);
  t.deepEqual(found('.list[?(@.name=="b")].size'), [2]);
  t.deepEqual(found('.list[?(@.size>=1)].name'), ['a', 'b']);
  t.deepEqual(found('.list[?(@.on)].name'), ['a']);
  t.deepEqual(found('.numbers[-1]'), [4]);
  t.deepEqual(found('.numbers[0:4:2]'), [1, 3]);
  t.deepEqual(found('.numbers[0,3]'), [1, 4]);
  t.deepEqual(found("['list'][*].name"), ['a', 'b']);
  t.deepEqual(found('..name'), ['a', 'b']);
});

test('a missing field is not an error, but an index out of range or a mismatched comparison is', (t) => {
  t.deepEqual(found('.missing.name'), []);
  t.deepEqual(found('.empty[0]'), []);
  t.deepEqual(found('.constructor'), []);
  t.is(found('.numbers[4]'), undefined);
  t.is(found('.list[?(@.size=="1")]'), undefined);
});

test('a path that Kubernetes cannot parse is rejected', (t) => {
  for (const path of ['.a[', '.a[b]', '.a[?(@.b', '....', '#']) t.is(parseJsonPath(path), undefined, path);
});

test('a recursive search that visits too many values is aborted', (t) => {
  const wide = { a: Array.from({ length: 10_000 }, (_, at) => ({ b: [at] })) };
  t.is(valuesAt(wide, parseJsonPath('..b')!), undefined);
});

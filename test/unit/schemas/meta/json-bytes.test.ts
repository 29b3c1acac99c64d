import { execFileSync } from 'node:child_process';
import test from 'ava';
import { exactJsonBytes, jsonBytes } from '../../../../schemas/meta/json-bytes.js';
import { fc } from '../../../harness/fast-check.js';

const asText = (value: unknown) => jsonBytes(value).toString();

test('any JSON value is encoded to the same bytes as by JSON.stringify', async (t) => {
  await fc.assert(
    fc.property(fc.jsonValue({ depthSize: 'large', stringUnit: 'binary' }), (value) => {
      t.is(asText(value), JSON.stringify(value));
    }),
    { numRuns: 2_000 },
  );
});

test('undefined fields are omitted, including the first and the last', (t) => {
  t.is(asText({ a: undefined, b: 1, c: undefined, d: { e: undefined }, f: undefined }), '{"b":1,"d":{}}');
});

test('strings are escaped correctly on both sides of the short-string threshold', (t) => {
  for (let length = 0; length < 100; length++) {
    for (const last of ['x', '"', '\\', '\n', '\u007f', 'é', '😀', '\ud800']) {
      const text = 'y'.repeat(length) + last;
      t.is(asText([text, text]), JSON.stringify([text, text]));
    }
  }
});

test('numbers are written as JSON.stringify writes them', (t) => {
  const numbers = [0, -0, 9, 10, -1, 1.5, 1e21, 1e-7, Number.MAX_SAFE_INTEGER, Number.NaN, Number.POSITIVE_INFINITY];
  t.is(asText(numbers), JSON.stringify(numbers));
});

test('a value larger than a chunk is encoded in full, without overwriting earlier results', (t) => {
  const before = jsonBytes({ before: 'x'.repeat(1_000) });
  const large = { items: Array.from({ length: 5_000 }, (_, i) => ({ name: `item-${i}`, text: 'ü'.repeat(i % 50) })) };
  const bytes = jsonBytes(large);
  const after = Array.from({ length: 200 }, (_, i) => jsonBytes({ after: String(i).repeat(500) }));
  t.is(bytes.toString(), JSON.stringify(large));
  t.is(before.toString(), JSON.stringify({ before: 'x'.repeat(1_000) }));
  after.forEach((result, i) => t.is(result.toString(), JSON.stringify({ after: String(i).repeat(500) })));
});

test('a stack overflow on a deep value does not corrupt the next result', (t) => {
  let deep: unknown = 1;
  for (let i = 0; i < 200_000; i++) deep = [deep];
  t.throws(() => jsonBytes(deep), { instanceOf: RangeError });
  t.is(asText({ a: [1, 'b'] }), '{"a":[1,"b"]}');
});

test('exactJsonBytes returns undefined for values that do not round-trip, without affecting later calls', (t) => {
  for (const odd of [
    { a: new Uint8Array(3) },
    [undefined],
    { a: 1n },
    [Number.NaN],
    { a: [Number.POSITIVE_INFINITY] },
    { a: new Map() },
  ])
    t.is(exactJsonBytes(odd), undefined);
  t.is(exactJsonBytes({ a: [1, { b: null }] })?.toString(), '{"a":[1,{"b":null}]}');
  t.is(asText([Number.NaN]), '[null]');
});

test('the key cache retains neither long keys nor the buffer pools that were in use', (t) => {
  const script = `
    const { jsonBytes } = await import(process.argv[1]);
    for (let i = 0; i < 1_000; i++) {
      jsonBytes({ ['key-' + i]: 1, ['k'.repeat(10_000) + i]: 1 });
      for (let j = 0; j < 4; j++) Buffer.allocUnsafe(Buffer.poolSize / 4);
    }
    gc();
    gc();
    process.stdout.write(String(process.memoryUsage().arrayBuffers));`;
  const url = import.meta.resolve('../../../../schemas/meta/json-bytes.js');
  const bytes = Number(execFileSync(process.execPath, ['--expose-gc', '--input-type=module', '--eval', script, url]));
  t.true(bytes < 2_000_000, `${bytes} bytes are retained`);
});

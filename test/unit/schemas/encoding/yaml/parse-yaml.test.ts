import test from 'ava';
import { parseYaml } from '../../../../../schemas/encoding/yaml/parse-yaml.js';

const read = (text: string): string => JSON.stringify(parseYaml(Buffer.from(text)).value);

/** What `kubectl create --dry-run=client -o json` prints for each spelling when it is used as an annotation value. */
const spellings: readonly (readonly [text: string, json: string])[] = [
  ['2026-03-04', '"2026-03-04"'],
  ['2026-03-04T22:30:00Z', '"2026-03-04T22:30:00Z"'],
  ['22:30', '"22:30"'],
  ['03:30', '"03:30"'],
  ['.', '"."'],
  ['yes', 'true'],
  ['Off', 'false'],
  ['"yes"', '"yes"'],
  ['~', 'null'],
  ['', 'null'],
  ['0755', '493'],
  ['0o755', '493'],
  ['08', '8'],
  ['0x1F', '31'],
  ['1_000', '1000'],
  ['1e3', '1000'],
  ['1.10', '1.1'],
  ['9223372036854775807', '9223372036854775807'],
  ['18446744073709551615', '18446744073709551615'],
  ['1.2.3', '"1.2.3"'],
  ['10%', '"10%"'],
  ['!!str 0755', '"0755"'],
  ['!!int "7"', '7'],
];

for (const [text, json] of spellings)
  test(`a scalar is parsed as kubectl parses it: ${text || '(empty)'}`, (t) => {
    t.is(read(`a: ${text}\n`), `{"a":${json}}`);
  });

test('NaN is rejected because JSON cannot represent it', (t) => {
  t.throws(() => read('a: 1\nb: .nan\n'), { message: 'yaml: line 2: .nan cannot be represented in JSON' });
});

test('flow collections and quoted strings may continue on less indented lines', (t) => {
  t.is(read('a: {\n"b": 1,\n}\nc: "d\ne"\n'), '{"a":{"b":1},"c":"d e"}');
});

test('a list may start in the same column as its key', (t) => {
  t.is(read('a:\n- b: 1\n  c: 2\n- d\ne: 3\n'), '{"a":[{"b":1,"c":2},"d"],"e":3}');
});

test('block scalars keep or fold their line breaks', (t) => {
  t.is(read('a: |\n  x\n    y\n\n  z\n'), '{"a":"x\\n  y\\n\\nz\\n"}');
  t.is(read('a: >-\n  x\n  y\n\n  z\n'), '{"a":"x y\\nz"}');
  t.is(read('a: |+\n  x\n\nb: 1\n'), '{"a":"x\\n\\n","b":1}');
});

test('aliases repeat a value, and explicit keys override merged ones', (t) => {
  const text = 'base: &base {x: 1, z: 2}\nlist: [*base]\nmore:\n  <<: *base\n  z: 3\n';
  t.is(read(text), '{"base":{"x":1,"z":2},"list":[{"x":1,"z":2}],"more":{"x":1,"z":3}}');
});

test('many aliases are accepted, but exponential or recursive aliasing is rejected', (t) => {
  const many = `a: &a {x: 1}\nb:\n${'- *a\n'.repeat(5_000)}`;
  t.is((parseYaml(Buffer.from(many)).value as { b: unknown[] }).b.length, 5_000);
  const lines = Array.from({ length: 9 }, (_, i) => `a${i + 1}: &a${i + 1} [${`*a${i}, `.repeat(9)}]`);
  t.throws(() => read(`a0: &a0 x\n${lines.join('\n')}\n`), { message: /document contains excessive aliasing$/ });
  t.throws(() => read('a: &a\n  b: *a\n'), { message: "yaml: line 2: anchor 'a' value contains itself" });
});

test('the last of two duplicate keys wins, and the duplicate is reported with its line', (t) => {
  t.deepEqual(parseYaml(Buffer.from('a: 1\nb: 2\na: 3\n')), {
    value: { a: 3, b: 2 },
    duplicates: ['line 3: key "a" already set in map'],
  });
});

const refusals: readonly (readonly [text: string, message: string])[] = [
  ['a: b: c\n', 'yaml: line 1: mapping values are not allowed in this context'],
  ['a: 1\n\tb: 2\n', 'yaml: line 2: found a tab character that violates indentation'],
  ['a:\n\tb: 2\n', 'yaml: line 2: found character that cannot start any token: a tab, but only spaces indent'],
  ['a:\n    b: 1\n  c: 2\n', 'yaml: line 3: did not find expected key'],
  ['a: 1\nb\nc: 2\n', "yaml: line 2: could not find expected ':'"],
  ['a: [1, 2\nb: 3\n', "yaml: line 2: did not find expected ',' or ']'"],
  ['a: "x\n', 'yaml: line 2: found unexpected end of stream'],
  ['a: *b\n', "yaml: line 1: unknown anchor 'b' referenced"],
  ['a: @b\n', 'yaml: line 1: found character that cannot start any token: @'],
  ['a: !!int x\n', 'yaml: line 1: cannot decode !!str `x` as a !!int'],
  ['[a]: 1\n', 'yaml: line 1: invalid map key: a key must be a scalar'],
  [
    'a:\u00a0b\nc: d\n',
    'yaml: line 2: mapping values are not allowed in this context; line 1 has a no-break space instead of a space',
  ],
  ['a: \u0007\n', 'yaml: line 1: control characters are not allowed'],
];

for (const [text, message] of refusals)
  test(`invalid YAML is rejected with its line number: ${JSON.stringify(text)}`, (t) => {
    t.throws(() => read(text), { message });
  });

test('very deep or very long input does not crash the parser', (t) => {
  t.throws(() => read('['.repeat(100_000)), { message: /exceeded max depth/ });
  t.throws(() => read('- '.repeat(100_000)), { message: /exceeded max depth/ });
  t.throws(() => read(`${'\n'.repeat(3_000_000)}a: b: c\n`), { message: /^yaml: line 3000001: mapping values/ });
  t.is(read(`a: 0.${'9'.repeat(3_000_000)}\n`), '{"a":1}');
  t.is(read(`a: ${'9'.repeat(3_000_000)}\n`).length, 3_000_008);
  const long = 'x'.repeat(5_000_000);
  t.deepEqual(parseYaml(Buffer.from(`a: ${long}\nb: "${long}"\n`)).value, { a: long, b: long });
});

import test, { type ExecutionContext } from 'ava';
import { evaluated } from './evaluate.js';

function gives(t: ExecutionContext, cases: Readonly<Record<string, string>>): void {
  for (const [text, expected] of Object.entries(cases)) t.is(evaluated(text), expected, text);
}

test('numbers are typed, overflow is an error, and only comparisons can mix types', (t) => {
  gives(t, {
    '7 / 2 + 7 % 2': '4',
    '-7 / 2': '-3',
    '-7 % 4': '-3',
    '9223372036854775807 + 1': 'error: integer overflow',
    '-(-9223372036854775807 - 1)': 'error: integer overflow',
    '3u - 4u': 'error: unsigned integer overflow',
    '1 / 0': 'error: division by zero',
    '1 % 0': 'error: modulus by zero',
    '1.0 / 0.0': 'double("Infinity")',
    '0x1F + 1': '32',
    '1.5e3': '1500.0',
    '1 < 1.5 && 2u > 1 && 3 >= 3u': 'true',
    'dyn(1) == 1.0 && dyn(1u) == 1': 'true',
    'int(-3.9)': '-3',
    'double("nan") == double("nan")': 'false',
    '--5': '5',
  });
});

test('an operand that decides && or || suppresses an error on either side', (t) => {
  gives(t, {
    '1 / 0 == 1 || true': 'true',
    'true || 1 / 0 == 1': 'true',
    '1 / 0 == 1 && false': 'false',
    '1 / 0 == 1 || false': 'error: division by zero',
    '1 / 0 == 1 && 1 % 0 == 1': 'error: division by zero',
    'false ? 1 / 0 : 2': '2',
    '[0, 1].exists(x, 1 / x == 1)': 'true',
    '[1, 0, 2].all(x, 2 / x == 2)': 'false',
    '[0].all(x, 1 / x == 1)': 'error: division by zero',
  });
});

test('macros iterate over list items and map keys, or over both key and value with two variables', (t) => {
  gives(t, {
    '[1, 2, 3].map(x, x * x)': '[1, 4, 9]',
    '[1, 2, 3].map(x, x > 1, x * 10)': '[20, 30]',
    '["a", "bb"].filter(s, s.size() > 1)': '["bb"]',
    '[1, 2, 2].exists_one(x, x == 2)': 'false',
    '{"a": 1, "b": 2}.all(k, k < "c")': 'true',
    '[5, 6].all(i, v, v == i + 5)': 'true',
    '{"a": 1}.transformMap(k, v, v + 1)': '{"a": 2}',
    '["x", "y"].transformMapEntry(i, v, {v: i})': '{"x": 0, "y": 1}',
    '["x", "x"].transformMapEntry(i, v, {v: i})': 'error: insert failed: key x already exists',
    '[3, 1, 2].sortBy(x, -x)': '[3, 2, 1]',
    '[[1, 2], [3]].map(l, l.map(x, x + l.size()))': '[[3, 4], [4]]',
    '[1].map(x, [2].map(x, x))': '[[2]]',
  });
});

test('an empty optional propagates until it is dereferenced', (t) => {
  gives(t, {
    '{"a": {"b": 1}}.?a.b': 'optional.of(1)',
    '{"a": {"b": 1}}.?c.b': 'optional.none()',
    '[1, 2][?5].orValue(9)': '9',
    'dyn(1).orValue(9)': 'error: no such overload',
    'dyn(1).or(optional.of(9))': 'error: no such overload',
    'optional.none().or(optional.of(2)).value()': '2',
    'optional.of(1).or(optional.of(1 / 0))': 'optional.of(1)',
    'optional.of(2).optMap(x, x * 2)': 'optional.of(4)',
    'optional.of([7]).optFlatMap(l, l.first())': 'optional.of(7)',
    'optional.none().value()': 'error: optional.none() dereference',
    '[?optional.of(1), ?optional.none(), 3]': '[1, 3]',
    '{?"a": optional.none(), "b": 2}': '{"b": 2}',
    'optional.ofNonZeroValue("")': 'optional.none()',
  });
});

test('a missing key or index is an error that names it', (t) => {
  gives(t, {
    '{"a": 1}.b': 'error: no such key: b',
    '{1: "x"}[dyn(1u)]': '"x"',
    '[1][3]': 'error: index out of bounds: 3',
    '[1][-1]': 'error: index out of bounds: -1',
    'has({"a": 1}.a) && !has({"a": 1}.b)': 'true',
    'dyn(1.0) in {1: true}': 'true',
  });
});

test('types are values, and dyn values are dispatched on their runtime type', (t) => {
  gives(t, {
    'type(1) == int && type([1]) == list && type(type(1)) == type': 'true',
    'type(timestamp(0)) == google.protobuf.Timestamp': 'true',
    'dyn("a") + 1': 'error: no such overload',
    'dyn(1).upperAscii()': 'error: no such overload: upperAscii(int)',
    'dyn(null) < 1': 'error: no such overload: _<_',
    'size(dyn("é"))': '1',
    '1 == dyn("1")': 'false',
  });
});

test('timestamps and durations support fractions of a second, time zones and years up to 9999', (t) => {
  gives(t, {
    'timestamp("2024-02-29T23:59:59.5Z") + duration("600ms")': 'timestamp("2024-03-01T00:00:00.1Z")',
    'timestamp("9999-12-31T23:59:59Z") + duration("1s")': 'error: timestamp overflow',
    'timestamp("2023-01-01T00:00:00Z") - timestamp("2022-12-31T23:00:00Z")': 'duration("3600s")',
    'string(timestamp("2023-01-01T01:00:00+02:00"))': '"2023-01-01T01:00:00+02:00"',
    'timestamp("2023-07-01T05:30:00Z").getHours("America/New_York")': '1',
    'timestamp("2023-07-01T05:30:00Z").getDate("-06:00")': '30',
    'timestamp("2023-01-01T00:00:00Z").getDayOfYear()': '0',
    'timestamp(0).getHours("Nowhere/City")': 'error: unknown time zone Nowhere/City',
    'duration("1h30m").getMinutes()': '90',
    'string(duration("-1.5s"))': '"-1.5s"',
  });
});

test('strings are sequences of code points, and bytes need not be valid UTF-8', (t) => {
  gives(t, {
    '"a\\u00e9\\x41\\101\\n".size()': '5',
    'r"\\n".size()': '2',
    '"😀b".size() + "😀b".indexOf("b")': '3',
    '"😀b".charAt(1) + "😀b".substring(0, 1)': '"b😀"',
    "b'\\xff\\377'": 'b"\\377\\377"',
    "string(b'\\xff' + b'')": 'error: invalid UTF-8 in bytes, cannot convert to string',
    '"\\U0001F600" > "\\uffff"': 'true',
  });
});

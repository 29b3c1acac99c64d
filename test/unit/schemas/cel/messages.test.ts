import test from 'ava';
import { evaluated } from './evaluate.js';

/** The first line of an error, without the `ERROR: <input>:` prefix. */
const complaint = (text: string) => evaluated(text).split('\n')[0]!.replace('ERROR: <input>:', '');

test('a compile error gives its position and shows the line with a caret', (t) => {
  t.is(
    evaluated('1 == 1 &&\n  "é" == x'),
    "ERROR: <input>:2:10: undeclared reference to 'x' (in container '')\n |   \"é\" == x\n | ...．.....^",
  );
});

test('all type errors are reported in source order', (t) => {
  const [first, , , second] = evaluated('x && "a" + 1 == y').split('\n');
  t.is(first, "ERROR: <input>:1:1: undeclared reference to 'x' (in container '')");
  t.is(second, "ERROR: <input>:1:10: found no matching overload for '_+_' applied to '(string, int)'");
});

test('compile errors match the messages of cel-go', (t) => {
  const cases: Readonly<Record<string, string>> = {
    '1 +':
      "1:4: Syntax error: mismatched input '<EOF>' expecting {'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}",
    '(1': "1:3: Syntax error: missing ')' at '<EOF>'",
    '[1 2]': "1:4: Syntax error: extraneous input '2' expecting {']', ','}",
    '1 $ 2': "1:3: Syntax error: token recognition error at: '$'",
    'for + 1': '1:1: reserved identifier: for',
    '99999999999999999999': '1:1: invalid int literal',
    'has(1)': '1:5: invalid argument to has() macro',
    '[1].all(1, true)': '1:9: argument must be a simple name',
    '[1].map(a.b, true)': '1:10: argument is not an identifier',
    '[1].all(x, x, true)': '1:12: duplicate variable name: x',
    '1 && true': "1:1: expected type 'bool' but found 'int'",
    '[1, "a"]': "1:5: expected type 'int' but found 'string'",
    '1 == "1"': "1:3: found no matching overload for '_==_' applied to '(int, string)'",
    '"a".foo()': "1:8: undeclared reference to 'foo' (in container '')",
    '"a".size(1)': "1:9: found no matching overload for 'size' applied to 'string.(int)'",
    '"a".b': "1:4: type 'string' does not support field selection",
    '1.all(x, true)':
      "1:1: expression of type 'int' cannot be range of a comprehension (must be list, map, or dynamic)",
    '"a".matches("[")': '1:13: invalid matches argument',
    'duration("x")': '1:10: invalid duration argument',
    "'%d'.format(['a'])":
      '1:14: error during formatting: decimal clause can only be used on integers, was given string',
    "'%s'.format([1, 2])": '1:12: too many arguments supplied to string.format (expected 1, got 2)',
  };
  for (const [text, expected] of Object.entries(cases)) t.is(complaint(text), expected, text);
});

test('a constant that fails to evaluate is a compile error', (t) => {
  t.is(evaluated('int("x") == 1'), "type conversion error from 'string' to 'int'");
  t.is(evaluated("'a'.find('(')"), 'error parsing regexp: missing closing ): `(`');
});

test('huge, deeply nested or malformed expressions compile or are rejected without crashing', (t) => {
  t.regex(evaluated('('.repeat(5_000)), /expression recursion limit exceeded: 250/);
  t.regex(evaluated(`1${' + 1'.repeat(300)}`), /expression recursion limit exceeded: 250/);
  t.regex(
    evaluated(`'${'a'.repeat(100_000)}'`),
    /expression code point size exceeds limit: size: 100002, limit 100000/,
  );
  t.is(evaluated(`true${' && true'.repeat(5_000)}`), 'true');
  for (const text of ['', '"', "'''", '\\', '\0', '`', '{', 'a{', '\ud800', '__proto__', 'constructor.x']) {
    t.regex(evaluated(text), /^ERROR/, text);
  }
});

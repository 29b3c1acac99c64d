import test from 'ava';
import { printable, printableJson } from '../../../../cli/output/printable.js';

const hostile = 'a\x1b]0;title\x07\x9b2J\r\n\x7f\u202e\tb é';

test('control characters are shown as escapes, and tabs and letters stay', (t) => {
  t.is(printable(hostile), 'a\\x1b]0;title\\x07\\x9b2J\\x0d\\x0a\\x7f\\u202e\tb é');
});

test('JSON has no control characters and parses to the same text', (t) => {
  t.regex(printableJson(hostile), /^[ -~é]+$/);
  t.is(JSON.parse(printableJson(hostile)), hostile);
});

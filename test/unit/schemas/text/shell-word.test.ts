import test from 'ava';
import { shellWord } from '../../../../schemas/text/shell-word.js';

test('a quoted word has no control character, and no backslash before a closing quote', (t) => {
  t.is(shellWord("a\x03\n'\\"), String.raw`$'a\x03\x0a\x27\x5c'`);
  t.is(shellWord('a\\'), String.raw`'a'\\''`);
});

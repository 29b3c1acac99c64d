import test from 'ava';
import { parseYamlText } from '../../../../schemas/encoding/yaml/parse-yaml.js';
import { yamlText } from '../../../../schemas/openapi/yaml-text.js';
import { printableLine, printableText } from '../../../../schemas/text/printable.js';

const hostile = 'a\x1b]0;title\x07\x9b2J\r\n\x7f\u202e\tb é';

test('control characters are shown as escapes, and other text is unchanged', (t) => {
  t.is(printableLine(hostile), 'a\\x1b]0;title\\x07\\u009b2J\\x0d\\x0a\\u007f\\u202e\tb é');
  t.is(printableText('a\r\nb'), 'a\\x0d\nb');
});

test('JSON and YAML contain no control characters, and keep their meaning', (t) => {
  const codes = [...Array(0xa0).keys(), 0x2028, 0x2029, 0x202e, 0x2066];
  const texts = codes.map((code) => String.fromCharCode(code)).flatMap((one) => [`a\\${one}b`, `a\n${one}b\n`]);
  const value = Object.fromEntries([hostile, ...texts].map((text) => [text, text]));
  const [json, yaml] = [printableText(JSON.stringify(value, null, 2)), printableText(yamlText(value))];
  t.regex(json + yaml, /^[\t\n -~é]+$/);
  t.deepEqual(JSON.parse(json), value);
  t.deepEqual(parseYamlText(yaml).value, value);
});

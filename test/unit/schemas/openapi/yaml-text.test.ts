import test from 'ava';
import { parseYaml } from '../../../../schemas/encoding/yaml/parse-yaml.js';
import { yamlText } from '../../../../schemas/openapi/yaml-text.js';

test('strings that Go would parse as numbers, or that contain line breaks, round-trip as strings', (t) => {
  const texts = ['0o644', '0X1F', '-0b11', '0644', '1e3', 'yes', '12:30:45', 'a\u2028b', 'a\u0085b', 'line\nline'];
  const value = { data: Object.fromEntries(texts.map((text, i) => [`k${i}`, text])), '0o7': 1 };
  const yaml = yamlText(value);
  t.deepEqual(parseYaml(Buffer.from(yaml)).value, value);
  t.true(yaml.startsWith('data:\n  k0: "0o644"\n  k1: "0X1F"\n  k2: "-0b11"\n'));
  t.true(yaml.includes('k7: "a\\u2028b"\n  k8: "a\\u0085b"\n'));
  t.true(yaml.endsWith('"0o7": 1\n'));
});

test('every short text of white space and letters round-trips', (t) => {
  let texts = [''];
  for (let length = 1; length <= 5; length++) {
    texts = texts.flatMap((text) => [' ', '\t', '\n', 'x'].map((character) => text + character));
    for (const text of texts) t.deepEqual(parseYaml(Buffer.from(yamlText({ a: [{ text }] }))).value, { a: [{ text }] });
  }
});

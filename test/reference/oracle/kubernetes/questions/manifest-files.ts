/** Multi-document files, with `---` separators or consecutive JSON values, and with LF or CRLF line endings. */
import { readDocuments } from '../../../../../schemas/encoding/yaml/read-documents.js';
import { type Mechanism, oneOf, orRefusal, type Pick, picksFor } from '../mechanism.js';
import { isYamlError, yamlJson } from './yaml-bodies.js';

const JSON_VALUES = [
  '{"a": 1, "b": [9007199254740993, "x"]}',
  '{"a": {"b": null}}\n',
  '{\n  "a": "x",\n  "a": "y"\n}\n',
];
const DOCUMENTS = [
  ...JSON_VALUES,
  'a: 1\nb: yes\n',
  'a: |\n  x\n  y',
  '- a\n- 2024-05-01\n',
  '',
  '\n',
  '# only a comment\n',
  '{a: 1, b: yes,}\n',
  'null\n',
  '~\n',
  'a: [\n',
];
const SEPARATORS = ['\n---\n', '\n---\n', '\n---\n', '\n--- # next\n', '\n---   \n', '\n--- x\n'];

function file(pick: Pick): string {
  const isJson = pick(4) === 0;
  const values = Array.from({ length: 1 + pick(4) }, () => oneOf(pick, isJson ? JSON_VALUES : DOCUMENTS));
  const text = values.join(oneOf(pick, isJson ? ['', ' ', '\n'] : SEPARATORS));
  return pick(4) === 0 ? text.replaceAll('\n', '\r\n') : text;
}

export const manifestFiles: Mechanism<string> = {
  name: 'manifest-files',
  cases: 5_000,
  ask(number) {
    return file(picksFor(number, this.name));
  },
  answer: (text) =>
    orRefusal(
      () =>
        readDocuments(Buffer.from(text))
          .map(({ value }) => yamlJson(value))
          .join('\n'),
      isYamlError,
      'refused',
    ),
};

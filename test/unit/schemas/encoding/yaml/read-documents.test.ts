import test from 'ava';
import { readDocuments } from '../../../../../schemas/encoding/yaml/read-documents.js';
import { readSettings } from '../../../../../schemas/encoding/yaml/read-settings.js';

const values = (text: string | Uint8Array): unknown[] =>
  readDocuments(typeof text === 'string' ? Buffer.from(text) : text).map(({ value }) => value);

test('documents are split at --- lines, and empty ones are skipped', (t) => {
  t.deepEqual(values('---\na: 1\n--- # next\n# nothing\n---\n\n---\nb: 2'), [{ a: 1 }, { b: 2 }]);
});

test('JSON values may be concatenated with or without newlines, and YAML may follow JSON', (t) => {
  t.deepEqual(values('{"a":1}\n{"a":2}{"a":3}\n'), [{ a: 1 }, { a: 2 }, { a: 3 }]);
  t.deepEqual(values('{"a":1}\n---\nb: yes\n'), [{ a: 1 }, { b: true }]);
  t.deepEqual(values('{a: 1,}\n'), [{ a: 1 }]);
});

test('a byte-order mark may begin any document', (t) => {
  t.deepEqual(values('\ufeffa: 1\n---\n\ufeffb: 2\n'), [{ a: 1 }, { b: 2 }]);
  t.deepEqual(values('a: 1\n\ufeff---\nb: 2\n'), [{ a: 1 }, { b: 2 }]);
});

test('documents with CR line endings are all read', (t) => {
  t.deepEqual(values('a: |\r  x\r  y\r---\rb: 2\r'), [{ a: 'x\ny\n' }, { b: 2 }]);
});

test('errors give the line number within the whole file', (t) => {
  t.throws(() => values('a: 1\n---\nb: 2\nc\n'), { message: "yaml: line 4: could not find expected ':'" });
  t.throws(() => values('a: 1\n--- b\n'), { message: 'yaml: line 2: invalid document separator: --- b' });
  t.throws(() => values('{"a":1}\n{"a":2}\n{"a":\n'), { message: 'yaml: line 3: unexpected end of JSON input' });
});

test('input that is not valid UTF-8 is rejected', (t) => {
  t.throws(() => values(Buffer.from('a: 1\nb: caf\u00e9\n', 'latin1')), {
    message: 'yaml: line 2: invalid UTF-8 bytes: save the file as UTF-8',
  });
});

test('a settings file must be a single document without duplicate keys', (t) => {
  t.is(readSettings('# nothing\n'), null);
  t.throws(() => readSettings('a: 1\n---\nb: 2\n'), { message: 'yaml: the file has more than one document' });
  t.throws(() => readSettings('a: 1\na: 2\n'), { message: 'yaml: line 2: key "a" already set in map' });
});

test('settings declared as strings keep their original spelling', (t) => {
  t.deepEqual(readSettings('labels: {version: 1.10, on: yes, none: ~}\ncount: 010\n', ['labels']), {
    labels: { version: '1.10', on: 'yes', none: null },
    count: 8,
  });
});

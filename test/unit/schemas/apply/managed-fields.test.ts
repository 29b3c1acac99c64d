import test from 'ava';
import { updateOwnership } from '../../../../schemas/apply/update-ownership.js';
import { EMPTY, type FieldSet, setOfPath, union } from '../../../../schemas/apply/field-set.js';
import { setOfText, textOfSet } from '../../../../schemas/apply/field-set-text.js';
import {
  type ManagedEntry,
  readClientManagedFields,
  parseManagedFields,
  serializeManagedFields,
  serializeSingleManager,
} from '../../../../schemas/apply/managed-fields.js';

const entry = (manager: string, fields: FieldSet, more: Partial<ManagedEntry> = {}): ManagedEntry => ({
  manager,
  operation: 'Update',
  apiVersion: 'v1',
  time: '2026-01-01T00:00:00Z',
  subresource: '',
  fields,
  ...more,
});
const data = (key: string) => setOfPath('f:data', `f:${key}`);

test('managedFields round-trip through text, even with names that look like JSON', (t) => {
  const odd = data('},{"manager":"x","fieldsV1":{}');
  const entries = [
    entry('a"b', union(odd, setOfPath('f:spec', 'f:ports', 'k:{"name":",\\"subresource\\":"}'))),
    entry('kubelet', data('ü'), { subresource: 'status', time: undefined }),
    entry('z', data('a')),
  ];
  const text = serializeManagedFields(entries);
  t.is((JSON.parse(text) as unknown[]).length, 3);
  t.is(serializeManagedFields(parseManagedFields(text)), text);
  t.deepEqual(
    parseManagedFields(text).map(({ manager }) => manager),
    ['kubelet', 'a"b', 'z'],
  );
});

test('elements are serialized in Kubernetes order: fields, then items by key, numbers numerically', (t) => {
  const ports = ['k:{"port":443}', 'k:{"port":80}', 'f:z', 'v:"b"', 'v:"a"'].map((element) => setOfPath(element));
  t.is(
    textOfSet(ports.reduce(union)),
    '{"f:z":{},"k:{\\"port\\":80}":{},"k:{\\"port\\":443}":{},"v:\\"a\\"":{},"v:\\"b\\"":{}}',
  );
});

test('a field that is owned along with its children has a "." entry', (t) => {
  const text = '{"f:metadata":{"f:labels":{".":{},"f:app":{}}}}';
  t.is(textOfSet(union(setOfPath('f:metadata', 'f:labels'), setOfPath('f:metadata', 'f:labels', 'f:app'))), text);
  t.is(textOfSet(setOfText(text)), text);
});

test('managedFields sent by a client are normalized, or ignored if invalid', (t) => {
  const sent = (fieldsV1: unknown, more = {}) => [
    { manager: 'm', operation: 'Apply', apiVersion: 'v1', fieldsType: 'FieldsV1', fieldsV1, ...more },
  ];
  const read = readClientManagedFields(sent({ 'f:p': { 'k:{ "b": 1, "a": "x" }': { 'f:b': {} }, 'x:new': {} } }))!;
  t.is(textOfSet(read[0]!.fields), '{"f:p":{"k:{\\"a\\":\\"x\\",\\"b\\":1}":{"f:b":{}}}}');
  t.is(readClientManagedFields(sent({ nonsense: {} })), undefined);
  t.is(readClientManagedFields(sent([])), undefined);
  t.is(readClientManagedFields(sent({}, { operation: 'Steal' })), undefined);
  t.is(readClientManagedFields(sent({}, { fieldsType: 'FieldsV2' })), undefined);
  let deep = {};
  for (let i = 0; i < 100_000; i++) deep = { 'f:a': deep };
  t.is(readClientManagedFields(sent(deep)), undefined);
});

test('beyond ten Update entries, the oldest are merged into ancient-changes', (t) => {
  let entries: readonly ManagedEntry[] = [];
  for (let i = 10; i < 23; i++) {
    const writer = { manager: `m${i}`, apiVersion: 'v1', subresource: '' };
    entries = updateOwnership(entries, { changed: data(`k${i}`), removed: EMPTY }, writer, `2026-01-01T00:00:${i}Z`);
    t.true(entries.length <= 10);
  }
  const ancient = entries.find(({ manager }) => manager === 'ancient-changes')!;
  t.is(textOfSet(ancient.fields), '{"f:data":{"f:k10":{},"f:k11":{},"f:k12":{},"f:k13":{}}}');
  t.is(ancient.time, '2026-01-01T00:00:13Z');
});

test('a no-op write leaves managedFields unchanged, and a manager that loses its last field is removed', (t) => {
  const entries = [entry('a', data('x'))];
  const writer = { manager: 'b', apiVersion: 'v1', subresource: '' };
  t.is(updateOwnership(entries, { changed: EMPTY, removed: EMPTY }, writer, 'now'), entries);
  const after = updateOwnership(entries, { changed: data('x'), removed: EMPTY }, writer, 'now');
  t.deepEqual(
    after.map(({ manager }) => manager),
    ['b'],
  );
});

test('serializeSingleManager matches serializeManagedFields, regardless of the previous call', (t) => {
  const fields = setOfText('{"f:data":{"f:a":{}}}');
  const owner = {
    manager: 'm',
    operation: 'Update',
    apiVersion: 'v1',
    time: '2026-01-01T00:00:00Z',
    subresource: '',
  } as const;
  for (const other of [
    {},
    { manager: 'n' },
    { time: undefined },
    { operation: 'Apply' },
    { subresource: 'status' },
    {},
  ]) {
    const one = { ...owner, ...other } as typeof owner;
    t.is(serializeSingleManager(one, textOfSet(fields)), serializeManagedFields([{ ...one, fields }]));
  }
});

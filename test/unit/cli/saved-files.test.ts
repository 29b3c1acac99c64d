/** Files parse the same regardless of how an editor, a shell or another system saved them. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { parseSchedulerConfiguration } from '../../../actors/scheduler/profiles/scheduler-configuration.js';
import { parsePlan } from '../../../chaos/plan.js';
import { parseNodeShapes } from '../../../server/node/shapes/node-shapes.js';
import { builtInType } from '../../../schemas/encoding/body-type.js';
import { decodeObject } from '../../../schemas/encoding/decode-object.js';
import { formatOf } from '../../../schemas/encoding/media-types.js';
import { readDocuments } from '../../../schemas/encoding/yaml/read-documents.js';
import { readSettings } from '../../../schemas/encoding/yaml/read-settings.js';
import { root } from '../../harness/source-rules.js';

const utf16be = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16();

const ways: Readonly<Record<string, (text: string) => Buffer>> = {
  'with a byte-order mark': (text) => Buffer.from(`\ufeff${text}`),
  'as UTF-16LE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'as UTF-16BE': (text) => utf16be(`\ufeff${text}`),
  'with CRLF line endings': (text) => Buffer.from(text.replaceAll('\n', '\r\n')),
  'with CR line endings': (text) => Buffer.from(text.replaceAll('\n', '\r')),
  'without a final newline': (text) => Buffer.from(text.trimEnd()),
  'with trailing spaces': (text) => Buffer.from(text.replaceAll('\n', ' \n')),
  'with empty lines around it': (text) => Buffer.from(`\n\n${text}\n\n`),
  'with a document start marker': (text) => Buffer.from(`---\n${text}`),
};

const configMap =
  'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shop\ndata:\n  café: "grün 😀"\n  opened: 2026-03-04\n';
const example = (name: string): string => readFileSync(path.join(root, 'deploy', 'examples', name), 'utf8');
const yaml = (bytes: Uint8Array) => {
  const type = builtInType('io.k8s.api.core.v1.ConfigMap');
  return decodeObject(bytes, formatOf('application/yaml', type)!, type, 'Strict');
};

const readers: Readonly<Record<string, readonly [text: string, read: (bytes: Uint8Array) => unknown]>> = {
  'a manifest': [configMap, readDocuments],
  'a request body': [configMap, yaml],
  'a file of node shapes': [example('node-shapes.yaml'), parseNodeShapes],
  'a chaos plan': [example('chaos.yaml'), parsePlan],
  'a scheduler configuration': [example('scheduler.yaml'), (bytes) => parseSchedulerConfiguration(readSettings(bytes))],
};

for (const [what, [text, read]] of Object.entries(readers))
  test(`${what} parses the same in every encoding and line ending style`, (t) => {
    const expected = read(Buffer.from(text));
    for (const [way, save] of Object.entries(ways)) t.deepEqual(read(save(text)), expected, way);
  });

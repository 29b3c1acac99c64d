/**
 * Regenerates field-numbers.json. Run it by hand after a build, once per Kubernetes version:
 *
 * `node build/tools/openapi/import-field-numbers.js OUT API APIMACHINERY APIEXTENSIONS-APISERVER KUBE-AGGREGATOR`
 *
 * The directories are checkouts of github.com/kubernetes/api and the other repositories at the served version
 * (Copyright The Kubernetes Authors, Apache-2.0). Only the field numbers are taken from their generated.proto files.
 * Differences between those files and the type table are printed.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadArtifact } from '../../schemas/openapi/load.js';
import type { FieldShape, TypeShape } from '../../schemas/openapi/table.js';

interface ProtoField {
  readonly name: string;
  readonly label: 'optional' | 'repeated' | 'map';
  /** A protobuf scalar type, or the full name of a message. */
  readonly type: string;
  readonly number: string;
}

type Messages = ReadonlyMap<string, readonly ProtoField[]>;

const scalars = ['string', 'bytes', 'bool', 'int32', 'int64', 'double'];

/** The protobuf type expected for each scalar type in the type table. */
const expected: Readonly<Record<string, RegExp>> = {
  string: /^string$/,
  boolean: /^bool$/,
  int32: /^int32$/,
  int64: /^int64$/,
  double: /^double$/,
  byte: /^bytes$/,
  quantity: /\.Quantity$/,
  intOrString: /\.IntOrString$/,
  time: /\.Time$/,
  microTime: /\.MicroTime$/,
  any: /\.(RawExtension|FieldsV1|v1\.JSON|CustomResourceSubresourceStatus)$/,
  jsonSchema: /\.JSONSchemaPropsOr\w+$/,
};

function readMessages(directories: readonly string[]): Messages {
  const messages = new Map<string, readonly ProtoField[]>();
  for (const directory of directories)
    for (const path of readdirSync(directory, { recursive: true, encoding: 'utf8' }))
      if (path.endsWith('generated.proto')) readFile(readFileSync(join(directory, path), 'utf8'), messages);
  return messages;
}

function readFile(text: string, messages: Map<string, readonly ProtoField[]>): void {
  const scope = ourName(/^package (\S+);/m.exec(text)?.[1] ?? '');
  const code = text.replaceAll(/^ *\/\/.*\n/gm, ''); // Comments may have braces.
  for (const [, name, body] of code.matchAll(/^message (\w+) \{\n([^}]*)^\}/gm)) {
    messages.set(
      `${scope}.${name}`,
      body!.split('\n').flatMap((line) => readField(line, scope)),
    );
  }
}

function readField(line: string, scope: string): ProtoField[] {
  const map = /^ {2}map<string, (\S+)> (\w+) = (\d+);/.exec(line);
  if (map) return [{ name: map[2]!, label: 'map', type: fullName(map[1]!, scope), number: map[3]! }];
  const field = /^ {2}(optional|repeated) (\S+) (\w+) = (\d+);/.exec(line);
  if (!field) return [];
  return [{ name: field[3]!, label: field[1] as 'optional', type: fullName(field[2]!, scope), number: field[4]! }];
}

/** `k8s.io.kube_aggregator.pkg…` is `io.k8s.kube-aggregator.pkg…` in the type table. */
const ourName = (name: string) => name.replace(/^k8s\.io/, 'io.k8s').replace(/^(io\.k8s\.[a-z]+)_/, '$1-');

function fullName(type: string, scope: string): string {
  if (scalars.includes(type)) return type;
  return type.startsWith('.') ? ourName(type.slice(1)) : `${scope}.${type}`;
}

function agrees(field: ProtoField, shape: FieldShape): boolean {
  if (shape.shape === 'mapOfLists') return field.label === 'map';
  const label = shape.shape === 'list' ? 'repeated' : (shape.shape ?? 'optional');
  if (field.label !== label) return false;
  return shape.ref ? field.type === shape.ref : expected[shape.type ?? 'any']!.test(field.type);
}

/** These fields are in the envelope, not in the message. */
const typeMeta = ['apiVersion', 'kind'];
const mismatches: string[] = [];

/**
 * Normalizes a field name for comparison. A few differ in case (uID, Webhooks) or punctuation ($ref,
 * x-kubernetes-validations).
 */
const lettersOf = (name: string) => name.toLowerCase().replaceAll(/[^a-z0-9]/g, '');

/** Returns `name=1 hostPath=2.1 …`. A path of two numbers is a field of a message that JSON inlines. */
function numbersOf(schema: string, shape: TypeShape, messages: Messages): string {
  const found: string[] = [];
  const seen = new Set<string>();
  const names = new Map(Object.keys(shape.fields).map((name) => [lettersOf(name), name]));
  const take = (message: string, prefix: string): void => {
    for (const field of messages.get(message) ?? []) {
      const name = names.get(lettersOf(field.name)) ?? '';
      const known = shape.fields[name];
      if (known && agrees(field, known)) {
        found.push(`${name}=${prefix}${field.number}`);
        seen.add(name);
      } else if (!known && messages.has(field.type)) take(field.type, `${prefix}${field.number}.`);
      else
        mismatches.push(
          `${schema}.${field.name}: ${field.label} ${field.type} in the proto file, but ${JSON.stringify(known)} in the type table`,
        );
    }
  };
  take(schema, '');
  for (const name in shape.fields)
    if (!seen.has(name) && !typeMeta.includes(name)) mismatches.push(`${schema}.${name}: no field number found`);
  return found.join(' ');
}

const [out, ...directories] = process.argv.slice(2);
if (!out || directories.length === 0) throw new Error('usage: import-field-numbers OUT DIRECTORY...');
const messages = readMessages(directories);
const table = JSON.parse(loadArtifact('table.json').toString()) as Record<string, TypeShape>;
const numbers: Record<string, string> = {};
for (const [schema, shape] of Object.entries(table)) {
  if (shape.gvk && shape.fields['items']) continue; // Lists never occur in request bodies.
  if (messages.has(schema) && !/\.v\d+(alpha|beta)\d+\./.test(schema))
    numbers[schema] = numbersOf(schema, shape, messages);
}
writeFileSync(out, `${JSON.stringify(numbers, null, 2)}\n`);
console.log([...mismatches, `${Object.keys(numbers).length} types`].join('\n'));

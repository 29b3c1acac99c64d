/** Adds the protobuf field numbers from the generated.proto files. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FieldShape } from '../../../schemas/openapi/table.js';
import type { ExtractedType, ExtractedTypes } from '../extract.js';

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

/** Changes `types` in place. Throws if a proto file disagrees with the OpenAPI document. */
export function addFieldNumbers(types: ExtractedTypes, packageDirectory: (type: string) => string): void {
  // version.Info has no protobuf encoding. APIResource wraps its verbs in a message, but is never in a request body.
  const names = Object.keys(types).filter((name) => /\.v\d\w*\.\w+$/.test(name) && !name.endsWith('.APIResource'));
  const messages = new Map<string, readonly ProtoField[]>();
  for (const directory of new Set(names.map(packageDirectory)))
    readFile(readFileSync(join(directory, 'generated.proto'), 'utf8'), messages);
  for (const name of names) addNumbers(name, types[name]!, messages);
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

/**
 * Normalizes a field name for comparison. A few differ in case (uID, Webhooks) or punctuation ($ref,
 * x-kubernetes-validations).
 */
const lettersOf = (name: string) => name.toLowerCase().replaceAll(/[^a-z0-9]/g, '');

function addNumbers(schema: string, { fields }: ExtractedType, messages: Messages): void {
  const names = new Map(Object.keys(fields).map((name) => [lettersOf(name), name]));
  const take = (message: string, prefix: string): void => {
    for (const field of messages.get(message) ?? []) {
      const known = fields[names.get(lettersOf(field.name)) ?? ''];
      if (known && agrees(field, known)) known.number = `${prefix}${field.number}`;
      else if (!known && messages.has(field.type)) take(field.type, `${prefix}${field.number}.`);
      else throw new Error(`${schema}.${field.name} is ${field.label} ${field.type}, not ${JSON.stringify(known)}`);
    }
  };
  take(schema, '');
  for (const [name, { number }] of Object.entries(fields))
    if (!number && !typeMeta.includes(name)) throw new Error(`${schema}.${name} has no field number`);
}

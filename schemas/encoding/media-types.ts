/** The media types that objects are sent in. A new one needs a reader, and a line in the table here. */
import { hasMessage } from './protobuf/message-plan.js';
import { readProtobuf } from './protobuf/read-body.js';
import type { JsonObject } from '../patch/json-value.js';
import type { BodyType } from './body-type.js';
import { parseJson } from './parse-json.js';
import { parseYaml } from './yaml/parse-yaml.js';
import { readText } from './read-text.js';

export interface BodyValue {
  readonly value: JsonObject;
  /** Keys that came more than once, in the form that the format's `repeated` understands. */
  readonly duplicates: readonly string[];
}

export interface BodyFormat {
  /** Throws BadRequestError for bytes that have no object in them. */
  readonly read: (bytes: Uint8Array, type: BodyType) => BodyValue;
  /** What field validation says about duplicate keys. `unknown` are the paths of fields that are not looked into. */
  readonly repeated: (duplicates: readonly string[], unknown: readonly string[]) => string[];
}

export const json: BodyFormat = {
  read: (bytes, type) => readText(bytes, type, parseJson),
  repeated: (duplicates, unknown) =>
    duplicates
      .filter((path) => !unknown.some((field) => path.startsWith(`${field}.`) || path.startsWith(`${field}[`)))
      .map((path) => `duplicate field ${JSON.stringify(path)}`),
};

const yaml: BodyFormat = {
  read: (bytes, type) => readText(bytes, type, parseYaml),
  repeated: (duplicates) =>
    duplicates.length ? [`yaml: unmarshal errors:\n${duplicates.map((text) => `  ${text}`).join('\n')}`] : [],
};

/** Its fields have numbers instead of names, so that none is ever unknown or duplicate. */
const protobuf: BodyFormat = { read: readProtobuf, repeated: () => [] };

const PROTOBUF = 'application/vnd.kubernetes.protobuf';
const TEXT_TYPES = ['application/json', 'application/yaml'];

const FORMATS: Readonly<Record<string, BodyFormat>> = {
  'application/json': json,
  'text/plain': json,
  '': json,
  'application/yaml': yaml,
  [PROTOBUF]: protobuf,
};

const hasProtobuf = (type: BodyType): boolean => !type.custom && hasMessage(type.schema);

/** `mediaType` is in lower case and without parameters; '' where the request names none. Undefined where a body of this type can't come in it. */
export function formatOf(mediaType: string, type: BodyType): BodyFormat | undefined {
  if (mediaType === 'application/json') return json;
  const format = Object.hasOwn(FORMATS, mediaType) ? FORMATS[mediaType] : undefined;
  return format === protobuf && !hasProtobuf(type) ? undefined : format;
}

/** What the answer to another media type recommends. */
export const mediaTypesOf = (type: BodyType): readonly string[] =>
  hasProtobuf(type) ? [...TEXT_TYPES, PROTOBUF] : TEXT_TYPES;

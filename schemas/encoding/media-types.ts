/** The media types of request bodies. To add one, write a reader and add it to `FORMATS`. */
import { hasMessage } from './protobuf/message-plan.js';
import { readProtobuf } from './protobuf/read-body.js';
import type { JsonObject } from '../patch/json-value.js';
import type { BodyType } from './body-type.js';
import { parseJson } from './parse-json.js';
import { parseYaml } from './yaml/parse-yaml.js';
import { readText } from './read-text.js';

export interface BodyValue {
  readonly value: JsonObject;
  /** Duplicate keys, in the form that the format's `describeDuplicates` expects. */
  readonly duplicates: readonly string[];
}

export interface BodyFormat {
  /** Throws BadRequestError if the bytes do not encode an object. */
  readonly read: (bytes: Uint8Array, type: BodyType) => BodyValue;
  /** Returns the field validation messages for duplicate keys. Duplicates inside the `unknown` paths are ignored. */
  readonly describeDuplicates: (duplicates: readonly string[], unknown: readonly string[]) => string[];
}

export const json: BodyFormat = {
  read: (bytes, type) => readText(bytes, type, parseJson),
  describeDuplicates: (duplicates, unknown) =>
    duplicates
      .filter((path) => !unknown.some((field) => path.startsWith(`${field}.`) || path.startsWith(`${field}[`)))
      .map((path) => `duplicate field ${JSON.stringify(path)}`),
};

export const yaml: BodyFormat = {
  read: (bytes, type) => readText(bytes, type, parseYaml),
  describeDuplicates: (duplicates) =>
    duplicates.length ? [`yaml: unmarshal errors:\n${duplicates.map((text) => `  ${text}`).join('\n')}`] : [],
};

/** Protobuf fields are numbered, so none is ever reported as unknown or duplicate. */
const protobuf: BodyFormat = { read: readProtobuf, describeDuplicates: () => [] };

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

/**
 * `mediaType` is lower-case and without parameters, or '' if the request has none. Returns undefined if the media type
 * is not supported for this type.
 */
export function formatOf(mediaType: string, type: BodyType): BodyFormat | undefined {
  if (mediaType === 'application/json') return json;
  const format = Object.hasOwn(FORMATS, mediaType) ? FORMATS[mediaType] : undefined;
  return format === protobuf && !hasProtobuf(type) ? undefined : format;
}

/** The accepted media types, listed in the error for an unsupported one. */
export const mediaTypesOf = (type: BodyType): readonly string[] =>
  hasProtobuf(type) ? [...TEXT_TYPES, PROTOBUF] : TEXT_TYPES;

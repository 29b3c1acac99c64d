/** Decodes the bytes of a text format, JSON or YAML, into a value. */
import { ExactNumber } from '../json/exact-number.js';
import type { JsonObject } from '../patch/json-value.js';
import { unrecognized } from './body-errors.js';
import type { BodyType } from './body-type.js';
import type { BodyValue } from './media-types.js';
import { YamlSyntaxError } from './yaml/yaml-error.js';
import { JsonSyntaxError, type ParsedText } from '../json/slow-json.js';

const TYPE_META =
  'struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }';

/** Null is read as an empty object. Throws BadRequestError if the text is malformed or is not an object. */
export function readText(bytes: Uint8Array, type: BodyType, parse: (bytes: Uint8Array) => ParsedText): BodyValue {
  try {
    const { value, duplicates } = parse(bytes);
    return { value: objectIn(value), duplicates };
  } catch (error) {
    if (error instanceof JsonSyntaxError)
      throw unrecognized(bytes, type, `couldn't get version/kind; json parse error: ${error.message}`);
    if (error instanceof YamlSyntaxError)
      throw unrecognized(bytes, type, `error converting YAML to JSON: ${error.message}`);
    throw error;
  }
}

function objectIn(value: unknown): JsonObject {
  if (value === null) return {};
  if (typeof value !== 'object' || Array.isArray(value) || value instanceof ExactNumber) {
    const got = Array.isArray(value) ? 'array' : value instanceof ExactNumber ? 'number' : typeof value;
    throw new JsonSyntaxError(`json: cannot unmarshal ${got} into Go value of type ${TYPE_META}`);
  }
  const object = value as JsonObject;
  requireText(object, 'apiVersion');
  requireText(object, 'kind');
  return object;
}

function requireText(object: JsonObject, field: string): void {
  const value = object[field] ?? '';
  if (typeof value === 'string') return;
  const got = typeof value === 'boolean' ? 'bool' : Array.isArray(value) ? 'array' : typeof value;
  throw new JsonSyntaxError(`json: cannot unmarshal ${got} into Go struct field .${field} of type string`);
}

/** The way of a request body to an object of its type. Each step has a file of its own; README.md names them in their order. */
import type { FieldValidation } from '../messages/resource.js';
import { structureOf } from '../openapi/structural.js';
import { cannotBeHandled } from './body-errors.js';
import type { BodyType } from './body-type.js';
import { type Decoded, problemsWith, underValidation, unknownFields } from './field-validation.js';
import { isWhole } from './json-losses.js';
import { type BodyFormat, json } from './media-types.js';
import { parseHastily } from './parse-json.js';
import { isNamedAs, withTypeMeta } from './type-meta.js';

/**
 * The object is neither defaulted nor validated. Throws BadRequestError for a body that can't be read, that is of another type or has values of
 * wrong types, and with `Strict` for unknown and duplicate fields.
 */
export function decodeObject(bytes: Uint8Array, format: BodyFormat, type: BodyType, mode: FieldValidation): Decoded {
  const hasty = format === json && !type.custom ? decodeHastily(bytes, type, mode) : undefined;
  if (hasty) return hasty;
  const { value, duplicates } = format.read(bytes, type);
  const typed = withTypeMeta(value, type);
  const { object, unknown, error } = type.custom ? type.custom.prune(typed) : structureOf(typed, type.schema, mode);
  if (error !== undefined) throw cannotBeHandled(typed, type, error);
  return underValidation(object, type, mode, problemsWith(duplicates, unknown, format, type));
}

/**
 * A shortcut for most JSON bodies: JSON.parse and a single walk. Undefined where the whole way is needed: for the words of an error, for what
 * JSON.parse loses, and where apiVersion or kind are missing.
 */
function decodeHastily(bytes: Uint8Array, type: BodyType, mode: FieldValidation): Decoded | undefined {
  const value = parseHastily(bytes);
  if (!isNamedAs(value, type)) return undefined;
  const { object, unknown, quoted } = structureOf(value, type.schema, mode);
  return isWhole(quoted, bytes) ? underValidation(object, type, mode, unknownFields(unknown)) : undefined;
}

/** Decodes a request body into an object of its type. README.md lists the steps, each of which has its own file. */
import type { FieldValidation } from '../messages/resource.js';
import { structureOf } from '../openapi/structural.js';
import { cannotBeHandled } from './body-errors.js';
import type { BodyType } from './body-type.js';
import { type Decoded, problemsWith, underValidation, unknownFields } from './field-validation.js';
import { isWhole } from '../json/json-losses.js';
import { type BodyFormat, json } from './media-types.js';
import { parseHastily } from './parse-json.js';
import { isNamedAs, withTypeMeta } from './type-meta.js';

/**
 * The result is neither defaulted nor validated. Throws BadRequestError for a malformed body, a wrong kind or values of
 * wrong types, and in `Strict` mode for unknown and duplicate fields.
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
 * The fast path for most JSON bodies: JSON.parse and a single traversal. Returns undefined if the slow path is needed:
 * to build an error message, because JSON.parse lost data, or because apiVersion or kind is missing.
 */
function decodeHastily(bytes: Uint8Array, type: BodyType, mode: FieldValidation): Decoded | undefined {
  const value = parseHastily(bytes);
  if (!isNamedAs(value, type)) return undefined;
  const { object, unknown, quoted } = structureOf(value, type.schema, mode);
  return isWhole(quoted, bytes) ? underValidation(object, type, mode, unknownFields(unknown)) : undefined;
}

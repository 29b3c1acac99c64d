/** Decodes a request body into an object of its type. README.md lists the steps, each of which has its own file. */
import type { FieldValidation } from '../messages/resource.js';
import { normalizeObject } from '../openapi/structural.js';
import { cannotBeHandled } from './body-errors.js';
import { checkDecodedSize, checkJsonSize } from '../json/body-size.js';
import type { BodyType } from './body-type.js';
import { type Decoded, listFieldProblems, applyFieldValidation, unknownFields } from './field-validation.js';
import { isLossless } from '../json/json-losses.js';
import { type BodyFormat, json, yaml } from './media-types.js';
import { parseFast } from './parse-json.js';
import { hasTypeMeta, withTypeMeta } from './type-meta.js';

/**
 * The result is neither defaulted nor validated. Throws BadRequestError for a malformed body, a wrong kind or values of
 * wrong types, and in `Strict` mode for unknown and duplicate fields.
 */
export function decodeObject(bytes: Uint8Array, format: BodyFormat, type: BodyType, mode: FieldValidation): Decoded {
  if (format === json) checkJsonSize(bytes);
  const decoded = format === json && !type.custom ? decodeFast(bytes, type, mode) : undefined;
  if (decoded) return decoded;
  const { value, duplicates } = format.read(bytes, type);
  checkDecodedSize(value, format === yaml ? undefined : bytes);
  const typed = withTypeMeta(value, type);
  const normalized = type.custom ? type.custom.prune(typed) : normalizeObject(typed, type.schema, mode);
  const { unknown, error } = normalized;
  if (error !== undefined) throw cannotBeHandled(typed, type, error);
  return applyFieldValidation(normalized, type, mode, listFieldProblems(duplicates, unknown, format, type));
}

/**
 * The fast path for most JSON bodies: JSON.parse and a single traversal. Returns undefined if the slow path is needed:
 * to build an error message, because JSON.parse lost data, or because apiVersion or kind is missing.
 */
function decodeFast(bytes: Uint8Array, type: BodyType, mode: FieldValidation): Decoded | undefined {
  const value = parseFast(bytes);
  if (!hasTypeMeta(value, type)) return undefined;
  checkDecodedSize(value, bytes);
  const normalized = normalizeObject(value, type.schema, mode);
  if (!isLossless(normalized.quoted, bytes)) return undefined;
  return applyFieldValidation(normalized, type, mode, unknownFields(normalized.unknown));
}

/** Decodes request bodies by media type. The decoders are in schemas/encoding. */
import { type BodyType, builtInType } from '../schemas/encoding/body-type.js';
import { decodeObject } from '../schemas/encoding/decode-object.js';
import { formatOf, mediaTypesOf } from '../schemas/encoding/media-types.js';
import { patchMediaTypesOf, patchTypeOf, readPatch } from '../schemas/encoding/read-patch.js';
import type { FieldValidation } from '../schemas/messages/resource.js';
import type { PatchType } from '../schemas/patch/apply-patch.js';
import type { ApiRequest } from './api-request.js';
import { UnsupportedMediaTypeError } from './http-errors.js';
import type { ResourceCall } from './resource-call.js';

const NO_BYTES = new Uint8Array(0);

/** Returns the lower-case media type without parameters, or '' if there is none. */
export function mediaTypeOf(request: ApiRequest): string {
  const header = request.headers['content-type'];
  if (typeof header !== 'string') return '';
  if (header === 'application/json') return header;
  const semicolon = header.indexOf(';');
  return (semicolon < 0 ? header : header.slice(0, semicolon)).trim().toLowerCase();
}

/**
 * Decodes the object in a body. `type` is its kind, or the full definition name of a built-in type. Unknown fields
 * produce warnings if `mode` asks for them. Throws UnsupportedMediaTypeError, or BadRequestError for a malformed body.
 */
export function decodeBody(
  { request, warnings }: Pick<ResourceCall, 'request' | 'warnings'>,
  type: BodyType | string,
  mode: FieldValidation,
): any {
  const wanted = typeof type === 'string' ? builtInType(type) : type;
  const format = formatOf(mediaTypeOf(request), wanted);
  if (!format) throw new UnsupportedMediaTypeError(mediaTypesOf(wanted));
  const decoded = decodeObject(request.body ?? NO_BYTES, format, wanted, mode);
  // A loop, because there may be too many warnings to spread as arguments.
  for (const warning of decoded.warnings) warnings.push(warning);
  request.audit?.recordRequestObject(decoded.object);
  return decoded.object;
}

/** Decodes the patch in a body. Throws UnsupportedMediaTypeError, BadRequestError or RequestEntityTooLargeError. */
export function decodePatch(request: ApiRequest, kind: BodyType): { patchType: PatchType; patch: unknown } {
  const patchType = patchTypeOf(mediaTypeOf(request), kind);
  if (!patchType) throw new UnsupportedMediaTypeError(patchMediaTypesOf(kind));
  return { patchType, patch: readPatch(request.body ?? NO_BYTES, patchType) };
}

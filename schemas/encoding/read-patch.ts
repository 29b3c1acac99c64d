/** Reads the body of a JSON, merge or strategic merge patch. For server-side apply, see read-applied.ts. */
import { BadRequestError } from '../errors.js';
import type { PatchType } from '../patch/apply-patch.js';
import { checkOperationCount } from '../patch/json-patch.js';
import { checkDecodedSize, checkJsonSize } from '../json/body-size.js';
import type { BodyType } from './body-type.js';
import { parseExactly, parseSlowly } from '../json/slow-json.js';
import { bufferOf } from '../meta/buffer-of.js';

export const APPLY = 'application/apply-patch+yaml';

const TYPES: ReadonlyMap<string, PatchType> = new Map([
  ['application/json-patch+json', 'json'],
  ['application/merge-patch+json', 'merge'],
  ['application/strategic-merge-patch+json', 'strategic'],
]);

/** A body with this many brackets may be too deep to merge, which only the slow parser detects. */
const BRACKETS_MAX = 1000;

/**
 * Returns undefined for other media types, and for strategic merge patches of custom resources, which have no merge
 * keys.
 */
export function patchTypeOf(mediaType: string, kind: BodyType): PatchType | undefined {
  const patchType = TYPES.get(mediaType);
  return patchType === 'strategic' && kind.custom ? undefined : patchType;
}

/** The accepted media types, listed in the error for an unsupported one. */
export const patchMediaTypesOf = (kind: BodyType): readonly string[] => [
  ...[...TYPES.keys()].filter((mediaType) => patchTypeOf(mediaType, kind)),
  APPLY,
];

/** Throws BadRequestError for a malformed patch, and RequestEntityTooLargeError for too many operations or values. */
export function readPatch(bytes: Uint8Array, patchType: PatchType): unknown {
  const patch = parseJson(bufferOf(checkJsonSize(bytes)).toString());
  if (patchType === 'json') {
    if (!Array.isArray(patch)) throw undecodable('json: cannot unmarshal object into Go value of type jsonpatch.Patch');
    checkOperationCount(patch);
  } else if (typeof patch !== 'object' || patch === null || Array.isArray(patch))
    throw undecodable('json: cannot unmarshal into Go value of type map[string]interface {}');
  checkDecodedSize(patch, bytes);
  return patch;
}

function parseJson(text: string): unknown {
  const mayBeTooDeep = text.split(/[[{]/, BRACKETS_MAX).length === BRACKETS_MAX;
  try {
    if (!mayBeTooDeep) return parseExactly(text);
  } catch {
    // The slow parser produces the error message.
  }
  try {
    return parseSlowly(text).value;
  } catch (error) {
    throw undecodable((error as Error).message);
  }
}

const undecodable = (reason: string): BadRequestError => new BadRequestError(`error decoding patch: ${reason}`);

/** Reads the body of a server-side apply request: YAML, which includes JSON. */
import { BadRequestError, RequestEntityTooLargeError } from '../errors.js';
import { droppedFieldWarnings } from '../kinds/pod/pod-unsupported-fields.js';
import type { FieldValidation } from '../messages/resource.js';
import { checkDecodedSize, checkJsonSize } from '../json/body-size.js';
import type { Decoded } from './field-validation.js';
import { parseJson } from './parse-json.js';
import { parseYaml } from './yaml/parse-yaml.js';
import { JsonSyntaxError, type ParsedText } from '../json/slow-json.js';

const OPEN_BRACE = 0x7b;
/** Deeper than any real type, and shallow enough that merging cannot overflow the stack. */
const DEPTH_MAX = 200;

/** Throws BadRequestError. Validating the object against its kind is left to `checkApplied`. */
export function readApplied(bytes: Uint8Array, mode: FieldValidation): Decoded {
  const { value, duplicates, isJson } = parseBytes(bytes);
  if (value !== null && (typeof value !== 'object' || Array.isArray(value)))
    throw new BadRequestError(
      'error decoding YAML: error unmarshaling JSON: json: cannot unmarshal into Go value of type map[string]interface {}',
    );
  checkDecodedSize(value, isJson ? bytes : undefined);
  if (isDeeper(value, DEPTH_MAX)) throw new BadRequestError('error decoding YAML: exceeded max depth');
  const object = value ?? {};
  const dropped = droppedFieldWarnings(object);
  if (duplicates.length === 0 || mode === 'Ignore') return { object, warnings: dropped };
  const reason = `error converting YAML to JSON: yaml: unmarshal errors:\n${duplicates.map(repeatedKey).join('\n')}`;
  if (mode === 'Strict') throw new BadRequestError(`error strict decoding YAML: ${reason}`);
  return { object, warnings: [reason, ...dropped] };
}

/** The JSON parser reports duplicates as paths, and the YAML parser as complete messages. */
const repeatedKey = (text: string): string =>
  text.startsWith('line ') ? `  ${text}` : `  line 1: key ${JSON.stringify(text.split('.').at(-1))} already set in map`;

/** Most patches are JSON, which parses much faster. Others begin with a brace too, but have trailing commas or bare words. */
function tryJson(bytes: Uint8Array): ParsedText | undefined {
  try {
    return parseJson(checkJsonSize(bytes));
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    return undefined;
  }
}

function parseBytes(bytes: Uint8Array): ParsedText & { readonly isJson?: true } {
  try {
    const json = bytes[0] === OPEN_BRACE ? tryJson(bytes) : undefined;
    return json ? { ...json, isJson: true } : parseYaml(bytes);
  } catch (error) {
    if (error instanceof RequestEntityTooLargeError) throw error;
    throw new BadRequestError(`error decoding YAML: ${(error as Error).message}`);
  }
}

function isDeeper(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return depth === 0 || Object.values(value).some((inner) => isDeeper(inner, depth - 1));
}

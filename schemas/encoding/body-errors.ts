/** The errors for request bodies that cannot be decoded, with kube-apiserver's messages. */
import { BadRequestError } from '../errors.js';
import type { JsonObject } from '../patch/json-value.js';
import type { BodyType } from './body-type.js';

const SHOWN_BYTES = 30;
const OPEN_BRACE = 0x7b;

/** For a body whose kind cannot be determined. */
export function unrecognized(bytes: Uint8Array, { schema }: BodyType, reason: string): BadRequestError {
  return new BadRequestError(
    `the object provided is unrecognized (must be of type ${goNameOf(schema)}): ${reason} (${describeFirstBytes(bytes)})`,
  );
}

/** For a body of a known kind whose fields cannot be decoded. */
export function cannotBeHandled(object: JsonObject, { schema, version }: BodyType, reason: string): BadRequestError {
  const wanted = goNameOf(schema);
  const kind = typeof object['kind'] === 'string' && object['kind'] ? object['kind'] : wanted;
  const shown = JSON.stringify(version ?? schema.split('.').at(-2));
  return new BadRequestError(`${kind} in version ${shown} cannot be handled as a ${wanted}: ${reason}`);
}

const goNameOf = (schema: string): string => schema.slice(schema.lastIndexOf('.') + 1);

/** Shows the first bytes as text if they look like JSON, otherwise in hexadecimal. */
function describeFirstBytes(bytes: Uint8Array): string {
  if (bytes.length === 0) return '<empty>';
  const head = Buffer.from(bytes.subarray(0, SHOWN_BYTES)).toString(bytes[0] === OPEN_BRACE ? 'utf8' : 'hex');
  return bytes.length > SHOWN_BYTES ? `${head} ...` : head;
}

/** Refuses a request body with too many values, as early as its format allows. All throw RequestEntityTooLargeError. */
import { RequestEntityTooLargeError } from '../errors.js';
import { JSON_DEPTH_MAX } from './slow-json.js';
import { sizeOf } from './value-size.js';
import { api } from '../limits.js';

/** Those of an object and of its managedFields. */
const LONG_ITEMS_MAX = 4 * api.longItemsMax;
const [QUOTE, BACKSLASH, COMMA, OPEN_LIST, OPEN_OBJECT, CLOSE_OBJECT, CLOSE_LIST] = new TextEncoder().encode(
  '"\\,[{}]',
);

export function checkValueCount(count: number): void {
  if (count > api.requestValuesMax)
    throw new RequestEntityTooLargeError(`limit is ${api.requestValuesMax} fields and list items`);
}

/** Counts without parsing: a value follows each comma and each opening bracket. Returns `bytes`. */
export function checkJsonSize(bytes: Uint8Array): Uint8Array {
  if (bytes.length <= api.requestValuesMax) return bytes;
  let count = 0;
  // The parser refuses a deeper body with Kubernetes' message.
  for (let at = 0, depth = 0; at < bytes.length && depth <= JSON_DEPTH_MAX; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) for (at++; at < bytes.length && bytes[at] !== QUOTE;) at += bytes[at] === BACKSLASH ? 2 : 1;
    else if (byte === COMMA || byte === OPEN_LIST || (byte === OPEN_OBJECT && bytes[at + 1] !== CLOSE_OBJECT)) count++;
    if (byte === OPEN_LIST || byte === OPEN_OBJECT) depth++;
    else if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) depth--;
  }
  checkValueCount(count);
  return bytes;
}

/** Skips a value whose `body` is too short for any limit. Omit it for YAML, where aliases can expand a short one. */
export function checkDecodedSize(value: unknown, body?: Uint8Array): void {
  if (body && body.length <= LONG_ITEMS_MAX) return;
  const { values, longItems, characters } = sizeOf(value);
  checkValueCount(values);
  if (longItems > LONG_ITEMS_MAX)
    throw new RequestEntityTooLargeError(`limit is ${LONG_ITEMS_MAX} items in long lists and maps`);
  if (characters > 2 * api.requestBytesMax) throw new RequestEntityTooLargeError(`limit is ${api.requestBytesMax}`);
}

/** Reads an object's creation time from its canonical encoding, without parsing the object. */
import { bufferOf } from './buffer-of.js';
import { parseTime } from './time.js';

const FIELD = Buffer.from('"creationTimestamp":"');
const TIME_LENGTH = '2026-01-01T00:00:00Z'.length;

/** Returns milliseconds since the epoch, or 0 if the object has no valid creation time. */
export function encodedCreationMs(bytes: Uint8Array): number {
  const buffer = bufferOf(bytes);
  const at = buffer.indexOf(FIELD);
  if (at < 0) return 0;
  return parseTime(buffer.toString('latin1', at + FIELD.length, at + FIELD.length + TIME_LENGTH)) || 0;
}

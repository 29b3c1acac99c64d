import { type CelType, DYN, extensionType, listOf, mapOf, optionalOf, typeOf } from '../types/type.js';
import { BOOL, BYTES, DOUBLE, DURATION, INT, NULL, STRING, TIMESTAMP, UINT } from '../types/type.js';

const namedTypes = [
  BOOL,
  BYTES,
  DOUBLE,
  DURATION,
  INT,
  listOf(DYN),
  mapOf(DYN, DYN),
  NULL,
  STRING,
  TIMESTAMP,
  typeOf(DYN),
  UINT,
  optionalOf(DYN),
  extensionType('net.IP'),
  extensionType('net.CIDR'),
];

const types = new Map(namedTypes.map((type) => [type.name, typeOf(type)]));

/**
 * Returns the type of a type name used as a value (`int`, `google.protobuf.Timestamp`), or undefined for other names.
 */
export function typeOfName(name: string): CelType | undefined {
  return types.get(name);
}

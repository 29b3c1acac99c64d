import { ListValue } from './list-value.js';
import { LiteralObject, MapValue } from './map-value.js';
import { Duration, Extension, Optional, Timestamp, TypeValue, Uint, type Value } from './value.js';

const primitives: Readonly<Record<string, string>> = {
  boolean: 'bool',
  bigint: 'int',
  number: 'double',
  string: 'string',
};

/** The run-time type name, without element types. API objects are maps. */
export function typeNameOf(value: Value): string {
  if (value === null) return 'null_type';
  if (typeof value !== 'object') return primitives[typeof value]!;
  if (value instanceof ListValue) return 'list';
  if (value instanceof MapValue) return value instanceof LiteralObject ? value.typeName : 'map';
  if (value instanceof Extension) return value.typeName;
  if (value instanceof Uint) return 'uint';
  if (value instanceof Uint8Array) return 'bytes';
  if (value instanceof Timestamp) return 'google.protobuf.Timestamp';
  if (value instanceof Duration) return 'google.protobuf.Duration';
  if (value instanceof Optional) return 'optional_type';
  return value instanceof TypeValue ? 'type' : 'unknown';
}

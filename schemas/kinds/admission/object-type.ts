/** The CEL types of API objects, for type-checking expressions. */
import { escapeName, isKeyword } from '../../cel/types/escape.js';
import { declare } from '../../cel/types/declared.js';
import type { JsonSchema } from '../../cel/types/json-schema.js';
import {
  BOOL,
  BYTES,
  type CelType,
  DOUBLE,
  DYN,
  INT,
  listOf,
  mapOf,
  objectType,
  STRING,
  TIMESTAMP,
} from '../../cel/types/type.js';
import { type FieldShape, type ScalarType, typeNamed } from '../../openapi/table.js';
import type { KindDefinition } from '../kind.js';

/** Scalar types that are not listed are dynamic. */
const scalars: Readonly<Partial<Record<ScalarType, CelType>>> = {
  string: STRING,
  quantity: STRING,
  boolean: BOOL,
  int32: INT,
  int64: INT,
  double: DOUBLE,
  byte: BYTES,
  time: TIMESTAMP,
  microTime: TIMESTAMP,
};

export function typeOfObjects({ schema, custom, kind }: KindDefinition): CelType {
  if (!custom) return builtInType(schema);
  return declare(custom.openApi as JsonSchema, true, kind)?.type ?? DYN;
}

/** Field types are built lazily, because types can be recursive. */
function builtInType(schema: string): CelType {
  const { fields = {} } = typeNamed(schema) ?? {};
  const names = new Map(Object.keys(fields).map((name) => [escapeName(name), name]));
  return objectType(schema, (fieldName) => {
    const name = names.get(fieldName) ?? (isKeyword(fieldName) ? names.get(escapeName(fieldName)) : undefined);
    return name === undefined ? undefined : fieldType(fields[name]!);
  });
}

function fieldType({ shape, type, ref }: FieldShape): CelType {
  const value = ref === undefined ? ((type && scalars[type]) ?? DYN) : builtInType(ref);
  if (shape === 'list') return listOf(value);
  if (shape === 'map') return mapOf(STRING, value);
  return shape === 'mapOfLists' ? mapOf(STRING, listOf(value)) : value;
}

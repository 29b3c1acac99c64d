/** The kinds of types that the checker knows. */
export type Kind =
  | 'dyn'
  | 'error'
  | 'null'
  | 'bool'
  | 'int'
  | 'uint'
  | 'double'
  | 'string'
  | 'bytes'
  | 'timestamp'
  | 'duration'
  | 'list'
  | 'map'
  | 'type'
  | 'opaque'
  | 'object'
  | 'parameter';

export interface CelType {
  readonly kind: Kind;
  /** The run-time type name, or the name of a type parameter. */
  readonly name: string;
  readonly of: readonly CelType[];
  /** The number of types that this one is composed of, including itself. */
  readonly weight: number;
  /** For objects: looks up a field's type by its escaped name. */
  readonly fieldOf?: (name: string) => CelType | undefined;
}

/** Macros can double a type's size repeatedly (`.map(a, {a: a})`). A type larger than any realistic one becomes dyn. */
const WEIGHT_MAX = 500;

const simple = (kind: Kind, name: string = kind): CelType => ({ kind, name, of: [], weight: 1 });

export const DYN = simple('dyn');
export const ERROR = simple('error', '!error!');
export const NULL = simple('null', 'null_type');
export const BOOL = simple('bool');
export const INT = simple('int');
export const UINT = simple('uint');
export const DOUBLE = simple('double');
export const STRING = simple('string');
export const BYTES = simple('bytes');
export const TIMESTAMP = simple('timestamp', 'google.protobuf.Timestamp');
export const DURATION = simple('duration', 'google.protobuf.Duration');

export function composite(kind: Kind, name: string, ...of: readonly CelType[]): CelType {
  const weight = of.reduce((sum, part) => sum + part.weight, 1);
  return weight > WEIGHT_MAX ? DYN : { kind, name, of, weight };
}

export const listOf = (item: CelType) => composite('list', 'list', item);
export const mapOf = (key: CelType, value: CelType) => composite('map', 'map', key, value);
export const typeOf = (type: CelType) => composite('type', 'type', type);
export const optionalOf = (value: CelType) => composite('opaque', 'optional_type', value);
export const parameter = (name: string) => simple('parameter', name);
/** An opaque type defined by a library. */
export const extensionType = (name: string) => simple('opaque', name);

export function objectType(name: string, fieldOf: (name: string) => CelType | undefined): CelType {
  return { ...simple('object', name), fieldOf };
}

/** Returns the value type of an optional, or undefined for other types. */
export function unwrapped(type: CelType): CelType | undefined {
  return type.kind === 'opaque' && type.name === 'optional_type' ? type.of[0] : undefined;
}

const shown: Partial<Record<Kind, string>> = { null: 'null', timestamp: 'timestamp', duration: 'duration' };

/** Formats a type for messages: `list(map(string, int))`. */
export function typeText(type: CelType): string {
  const name = shown[type.kind] ?? type.name;
  return type.of.length > 0 ? `${name}(${type.of.map(typeText).join(', ')})` : name;
}

/** Structural equality of types. */
export function sameType(a: CelType, b: CelType): boolean {
  if (a === b) return true;
  return (
    a.kind === b.kind &&
    a.name === b.name &&
    a.of.length === b.of.length &&
    a.of.every((part, i) => sameType(part, b.of[i]!))
  );
}

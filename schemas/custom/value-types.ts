/** Decides which values match a schema's type, and how Kubernetes describes a mismatch. */
import type { JsonSchema } from './definition.js';
import { isKnownFormat } from '../formats/formats.js';
import { BOOLEAN, FRACTION, LIST, OBJECT, TEXT, WHOLE } from './json-kind.js';

const KINDS: Readonly<Record<string, number>> = {
  string: TEXT,
  integer: WHOLE,
  number: WHOLE | FRACTION,
  boolean: BOOLEAN,
  array: LIST,
  object: OBJECT,
};

const NAMES = new Map([
  [TEXT, 'string'],
  [WHOLE, 'integer'],
  [FRACTION, 'number'],
  [BOOLEAN, 'boolean'],
  [LIST, 'array'],
  [OBJECT, 'object'],
]);

/** The type's name in error messages; '' for any type. */
export function typeTextOf({ type = '', 'x-kubernetes-int-or-string': isEither }: JsonSchema): string {
  return isEither ? 'integer,string' : type;
}

/** Returns '' if the format does not apply to the type. */
export function formatOf({ type = '', format, 'x-kubernetes-int-or-string': isEither }: JsonSchema): string {
  return format && isKnownFormat(isEither ? '' : type, format) ? format : '';
}

/**
 * Returns flags from json-kind.ts, or undefined for any kind. Kubernetes leaves the type check of a formatted string to
 * its format, so lists pass too.
 */
export function acceptedKinds(schema: JsonSchema): number | undefined {
  if (schema['x-kubernetes-int-or-string']) return TEXT | WHOLE;
  const { type = '' } = schema;
  const hasFormat = formatOf(schema) !== '';
  if (type === '') return hasFormat ? TEXT | LIST : undefined;
  return type === 'string' && hasFormat ? TEXT | LIST : (KINDS[type] ?? 0);
}

/** Returns the expected and the actual type for a type mismatch error. */
export function wrongTypeText(kind: number, typeText: string, format: string): [expected: string, found: string] {
  if (format === '' || kind & (TEXT | LIST)) return [typeText, NAMES.get(kind) ?? ''];
  return [format, kind === WHOLE ? 'int64' : kind === FRACTION ? 'float64' : ''];
}

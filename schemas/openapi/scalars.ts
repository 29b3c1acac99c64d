/** Validates and canonicalizes scalar values. Each check returns the value to keep, which is usually its input. */
import { readStoredInt64 } from '../../migrations/readers/schemas/openapi/stored-int64.js';
import { illegalBase64At } from '../go/base64.js';
import { trimSpace } from '../go/strings.js';
import { type Instant, parseInstant, quoteTimeText, RFC3339_MICRO } from '../go/time.js';
import { canonicalQuantity } from '../meta/quantity.js';
import { formatTime } from '../meta/time.js';
import { isInt64 } from '../json/exact-number.js';
import type { ScalarType } from './table.js';
import { wrongType, wrongValue } from './walk.js';

/** Throws StructureError. `goType` is the Go name of the expected type. */
export type ScalarCheck = (value: unknown, goType: string) => unknown;

const int32Max = 2_147_483_647;
const quantityCacheMax = 2_000;
const quantities = new Map<string, string>();

export const scalarChecks: Readonly<Record<ScalarType, ScalarCheck>> = {
  any: (value) => value,
  string: (value, goType) => (typeof value === 'string' ? value : wrongType(value, goType)),
  boolean: (value, goType) => (typeof value === 'boolean' ? value : wrongType(value, goType)),
  int32: (value, goType) => (isInt32(value) ? value : wrongType(value, goType)),
  int64: (value, goType) => checkInt64(readStoredInt64(value), goType),
  double: (value, goType) => (typeof value === 'number' || value instanceof Number ? value : wrongType(value, goType)),
  intOrString: (value) => (typeof value === 'string' || isInt32(value) ? value : wrongType(value, 'int32')),
  byte: checkBytes,
  quantity: checkQuantity,
  time: checkTime,
  microTime: checkMicroTime,
  jsonSchema: (value) => (typeof value === 'boolean' ? value : wrongValue('boolean or JSON schema expected')),
};

export const goTypes: Readonly<Record<ScalarType, string>> = {
  any: 'interface {}',
  string: 'string',
  boolean: 'bool',
  int32: 'int32',
  int64: 'int64',
  double: 'float64',
  intOrString: 'intstr.IntOrString',
  byte: '[]uint8',
  quantity: 'resource.Quantity',
  time: 'v1.Time',
  microTime: 'v1.MicroTime',
  jsonSchema: 'v1.JSONSchemaPropsOrBool',
};

/** The value that replaces a null list item or map value. */
export const zeroValues: Readonly<Record<ScalarType, unknown>> = {
  any: null,
  string: '',
  boolean: false,
  int32: 0,
  int64: 0,
  double: 0,
  intOrString: 0,
  byte: '',
  quantity: '0',
  time: null,
  microTime: null,
  jsonSchema: null,
};

const isInt32 = (value: unknown) =>
  typeof value === 'number' && Number.isInteger(value) && value <= int32Max && value >= -int32Max - 1;

function checkBytes(value: unknown, goType: string): unknown {
  if (typeof value !== 'string') return wrongType(value, goType);
  if (value.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(value)) return value;
  const text = value.replaceAll(/[\r\n]/g, ''); // Go's decoder skips line breaks.
  const at = illegalBase64At(value);
  return at === undefined ? text : wrongValue(`illegal base64 data at input byte ${at}`);
}

function checkQuantity(value: unknown): unknown {
  const text = typeof value === 'string' ? value : typeof value === 'number' ? String(value) : JSON.stringify(value);
  const known = quantities.get(text);
  if (known !== undefined) return known;
  const canonical = canonicalQuantity(trimSpace(text));
  if (canonical === undefined) return wrongValue(quantityError(trimSpace(text)));
  if (quantities.size >= quantityCacheMax) quantities.clear();
  if (text.length < 64) quantities.set(text, canonical);
  return canonical;
}

/** Go's parser checks the overall form first, then the suffix, then the digits. */
function quantityError(text: string): string {
  const parts = /^[+-]?(\d*(?:\.\d*)?)(?:(?:[eEinumkKMGTP]+[-+]?|[-+])\d*)?$/.exec(text);
  if (!text || !parts)
    return "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
  if (/\d/.test(parts[1]!)) return "unable to parse quantity's suffix";
  return 'unable to parse numeric part of quantity';
}

/** The last canonical timestamp seen. Timestamps within an object, and in consecutive objects, are often the same. */
let knownTime = '1970-01-01T00:00:00Z';

function checkTime(value: unknown): unknown {
  if (value === knownTime) return value;
  if (typeof value !== 'string') return wrongType(value, 'string');
  const instant = parseInstant(value);
  if (typeof instant === 'string') return wrongValue(instant);
  if (value.length !== 20 || value[13] !== ':' || !value.endsWith('Z')) return formatInUtc(instant, value);
  knownTime = value;
  return value;
}

function checkMicroTime(value: unknown): unknown {
  if (typeof value !== 'string') return wrongType(value, 'string');
  const instant = parseInstant(value, RFC3339_MICRO);
  if (typeof instant === 'string') return wrongValue(instant);
  if (/^.{19}\.\d{6}Z$/.test(value)) return value;
  return `${formatInUtc(instant, value).slice(0, 19)}.${String(instant.nanos / 1_000).padStart(6, '0')}Z`;
}

/** An offset can move a time outside the years 0 to 9999. No client could read the stored value, so it is rejected. */
function formatInUtc({ seconds }: Instant, value: string): string {
  const text = formatTime(seconds * 1_000);
  return /^\d/.test(text) ? text : wrongValue(`parsing time ${quoteTimeText(value)}: year out of range`);
}

function checkInt64(value: unknown, goType: string): unknown {
  return isInt64(value) ? value : wrongType(value, goType);
}

/** Validates the subresources, printer columns and selectable fields of a CRD version. */
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { duplicate, invalid, required, tooMany } from '../meta/field-errors.js';
import type { DefinitionVersion, JsonSchema, PrinterColumn } from './definition.js';
import { resolveFieldReference } from './field-reference.js';

const COLUMN_TYPES: readonly string[] = ['boolean', 'date', 'integer', 'number', 'string'];
const COLUMN_FORMATS: readonly string[] = [
  'byte',
  'date',
  'date-time',
  'double',
  'float',
  'int32',
  'int64',
  'password',
];
const SELECTABLE_TYPES: readonly unknown[] = ['string', 'boolean', 'integer'];
const SELECTABLE_MAX = 8;

const NOT_SIMPLE = 'must be a simple json path starting with .';

export function checkSubresources(
  errors: Errors,
  { scale }: NonNullable<DefinitionVersion['subresources']>,
  path: Path,
): void {
  if (!scale) return;
  const check = (name: keyof typeof scale, value: string | undefined, roots: readonly string[], where: string) => {
    const at = path.child(`scale.${name}`);
    if (!value) errors.push(required(at));
    else if (!value.startsWith('.')) errors.push(invalid(at, value, NOT_SIMPLE));
    else if (!roots.some((root) => value.startsWith(root))) {
      errors.push(invalid(at, value, `should be a json path under ${where}`));
    }
  };
  check('specReplicasPath', scale.specReplicasPath, ['.spec.'], '.spec');
  check('statusReplicasPath', scale.statusReplicasPath, ['.status.'], '.status');
  if (scale.labelSelectorPath) {
    check('labelSelectorPath', scale.labelSelectorPath, ['.spec.', '.status.'], 'either .spec or .status');
  }
}

/** `path` is the field path of the column. */
export function checkColumn(errors: Errors, column: PrinterColumn, path: Path): void {
  const { name, type, format = '', jsonPath } = column;
  if (!name) errors.push(required(path.child('name')));
  const whichType = `must be one of ${COLUMN_TYPES.join(',')}`;
  if (!type) errors.push(required(path.child('type'), whichType));
  else if (!COLUMN_TYPES.includes(type)) errors.push(invalid(path.child('type'), type, whichType));
  if (format !== '' && !COLUMN_FORMATS.includes(format)) {
    errors.push(invalid(path.child('format'), format, `must be one of ${COLUMN_FORMATS.join(',')}`));
  }
  const jsonPathAt = path.child('JSONPath');
  if (!jsonPath) errors.push(required(jsonPathAt));
  else if (!jsonPath.startsWith('.')) errors.push(invalid(jsonPathAt, jsonPath, NOT_SIMPLE));
}

/** `path` is the field path of the list. */
export function checkSelectableFields(
  errors: Errors,
  fields: NonNullable<DefinitionVersion['selectableFields']>,
  schema: JsonSchema,
  path: Path,
): void {
  const known = new Set<string>();
  for (const [i, { jsonPath }] of fields.entries()) {
    const at = path.index(i).child('jsonPath');
    const field = jsonPath ? resolveFieldReference(jsonPath, schema) : undefined;
    if (!field) errors.push(required(at));
    else if (typeof field === 'string') errors.push(invalid(at, jsonPath, `is an invalid path: ${field}`));
    else {
      if (/^metadata(\W|$)/.test(field.path)) {
        errors.push(invalid(at, jsonPath, 'must not point to fields in metadata'));
      }
      if (!SELECTABLE_TYPES.includes(field.schema.type)) {
        const types = 'string, boolean or integer. Enum string fields and strings with formats are allowed.';
        errors.push(invalid(at, jsonPath, `must point to a field of type ${types}`));
      }
      if (known.has(field.path)) errors.push(duplicate(at, jsonPath));
      known.add(field.path);
    }
  }
  if (known.size > SELECTABLE_MAX) errors.push(tooMany(path, known.size, SELECTABLE_MAX));
}

/** Validates a version's deprecation fields. Lengths are in bytes, as in Go. */
export function checkDeprecation(errors: Errors, version: DefinitionVersion, path: Path): void {
  const { deprecated = false, deprecationWarning: warning } = version;
  if (warning === undefined) return;
  const at = path.child('deprecationWarning');
  if (!deprecated) {
    errors.push(invalid(at, warning, 'can only be set for deprecated versions'));
    return;
  }
  if (Buffer.byteLength(warning) > 256) errors.push(invalid(at, warning, 'must be <= 256 characters long'));
  if (warning === '') errors.push(invalid(at, warning, 'must not be an empty string'));
  const hidden = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.exec(warning);
  if (!hidden) return;
  const index = Buffer.byteLength(warning.slice(0, hidden.index));
  const what = `non-printable character found at index ${index}`;
  errors.push(invalid(at, warning, `must only contain printable UTF-8 characters; ${what}`));
}

/** The printer columns of a custom resource: Name, followed by the CRD's additionalPrinterColumns. */
import { AGE_COLUMN, NAME_COLUMN } from '../kinds/define-kind.js';
import type { Cell, Column } from '../kinds/kind.js';
import { goFloat } from '../meta/go-float.js';
import { ageOf } from '../meta/human-duration.js';
import type { KubeObject } from '../meta/object.js';
import { parseRfc3339 } from '../go/time.js';
import type { PrinterColumn } from './definition.js';
import { sortedJson } from '../apply/go-json.js';
import { valuesAt } from './json-path.js';
import { type JsonPath, parseJsonPath } from './json-path-parser.js';

const AGE: PrinterColumn = {
  name: 'Age',
  type: 'date',
  description: AGE_COLUMN.description,
  jsonPath: '.metadata.creationTimestamp',
};

export interface ColumnPrinter {
  readonly columns: readonly Column[];
  cells(object: KubeObject, nowMs: number): Cell[];
}

/**
 * A CRD without columns gets Age. As in Kubernetes, a column with an invalid path is dropped along with all later ones.
 */
export function columnPrinterOf(own: readonly PrinterColumn[] = []): ColumnPrinter {
  const definitions = own.length > 0 ? own : [AGE];
  const paths = definitions.map(({ jsonPath }) => parseJsonPath(jsonPath));
  const readable = paths.includes(undefined) ? paths.indexOf(undefined) : paths.length;
  const printed = definitions.slice(0, readable).map(({ type }, at) => ({ type, path: paths[at]! }));
  return {
    columns: [NAME_COLUMN, ...definitions.slice(0, readable).map(columnOf)],
    cells: (object, nowMs) => [object.metadata.name, ...printed.map((column) => cellOf(object, column, nowMs))],
  };
}

function columnOf({ name, type, format, description, priority = 0, jsonPath }: PrinterColumn): Column {
  return {
    name,
    type,
    ...(format ? { format } : {}),
    description: description || `Custom resource definition column (in JSONPath format): ${jsonPath}`,
    priority,
  };
}

function cellOf(object: KubeObject, { type, path }: { type: Column['type']; path: JsonPath }, nowMs: number): Cell {
  const found = valuesAt(object, path);
  if (!found?.length) return null;
  const [value] = found;
  switch (type) {
    case 'string':
      return textOf(value);
    case 'integer':
      return isNumber(value) ? Math.trunc(Number(value)) : null;
    case 'number':
      return isNumber(value) ? Number(value) : null;
    case 'boolean':
      return typeof value === 'boolean' ? value : null;
    case 'date':
      return typeof value === 'string' ? dateText(value, nowMs) : null;
  }
}

const isNumber = (value: unknown): boolean => typeof value === 'number' || value instanceof Number;

function textOf(value: unknown): string {
  if (value === null) return '<no value>';
  if (typeof value === 'string') return value;
  return typeof value === 'number' && !Number.isInteger(value) ? goFloat(value) : sortedJson(value);
}

function dateText(value: string, nowMs: number): string {
  return value === '' || parseRfc3339(value) !== undefined ? ageOf(value, nowMs) : '<invalid>';
}

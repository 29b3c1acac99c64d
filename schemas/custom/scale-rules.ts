/** Validates the fields of a custom resource from which its Scale subresource is built. */
import type { FieldError } from '../errors.js';
import type { ScalePaths } from '../kinds/kind.js';
import { invalid } from '../meta/field-errors.js';
import { goFloat } from '../meta/go-float.js';
import type { KubeObject } from '../meta/object.js';
import { isJsonObject } from '../patch/json-value.js';
import { kindOf, TEXT, WHOLE } from './json-kind.js';

const REPLICAS_MAX = 2 ** 31 - 1;

const GO_TYPES: Readonly<Record<string, string>> = { string: 'string', boolean: 'bool', number: 'float64' };

const goTypeOf = (value: unknown): string => {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return '[]interface {}';
  return kindOf(value) === WHOLE ? 'int64' : (GO_TYPES[typeof value] ?? 'map[string]interface {}');
};

export function scaleSpecErrors(object: KubeObject, { specReplicasPath }: ScalePaths): FieldError[] {
  return replicasErrors(object, specReplicasPath);
}

export function scaleStatusErrors(object: KubeObject, paths: ScalePaths): FieldError[] {
  const { statusReplicasPath, labelSelectorPath = '' } = paths;
  const errors = replicasErrors(object, statusReplicasPath);
  if (labelSelectorPath === '') return errors;
  const selector = valueAt(object, labelSelectorPath, TEXT, 'string');
  return 'reason' in selector ? [...errors, invalid(labelSelectorPath, '', selector.reason)] : errors;
}

function replicasErrors(object: KubeObject, path: string): FieldError[] {
  const found = valueAt(object, path, WHOLE, 'int64');
  if ('reason' in found) return [invalid(path, 0, found.reason)];
  const replicas = Number(found.value ?? 0);
  if (replicas < 0) return [invalid(path, replicas, 'should be a non-negative integer')];
  return replicas > REPLICAS_MAX ? [invalid(path, replicas, `should be less than or equal to ${REPLICAS_MAX}`)] : [];
}

/** A missing field is not an error. */
function valueAt(
  object: KubeObject,
  path: string,
  kind: number,
  goType: string,
): { value: unknown } | { reason: string } {
  let value: unknown = object;
  const steps = path.replace(/^\./, '').split('.');
  const wrong = (depth: number, wanted: string) => {
    const at = steps.slice(0, depth).join('.');
    return { reason: `.${at} accessor error: ${goText(value)} is of the type ${goTypeOf(value)}, expected ${wanted}` };
  };
  for (const [depth, step] of steps.entries()) {
    if (value === null) return { value: undefined };
    if (!isJsonObject(value)) return wrong(depth + 1, 'map[string]interface{}');
    if (!Object.hasOwn(value, step)) return { value: undefined };
    value = value[step];
  }
  return value !== null && kindOf(value) === kind ? { value } : wrong(steps.length, goType);
}

/** Formats a value like Go's `%v`. */
function goText(value: unknown): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return `[${value.map(goText).join(' ')}]`;
  if (typeof value === 'number') return Number.isInteger(value) ? String(value) : goFloat(value);
  if (!isJsonObject(value)) return String(value as string | boolean);
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `map[${entries.map(([key, inner]) => `${key}:${goText(inner)}`).join(' ')}]`;
}

/** Evaluates a JSONPath. */
import { isJsonObject } from '../patch/json-value.js';
import type { JsonPath, PathStep } from './json-path-parser.js';

/** The path does not apply to the data, or evaluating it would take too long. */
class PathError extends Error {}

/** The maximum number of values that one evaluation visits. Each `..` can multiply them. */
const VISITS_MAX = 10_000;

/**
 * Returns undefined where Kubernetes reports an error, such as an index out of range. A missing field is not an error.
 */
export function valuesAt(data: unknown, path: JsonPath): readonly unknown[] | undefined {
  try {
    return new Search().follow([data], path);
  } catch (error) {
    if (error instanceof PathError) return undefined;
    throw error;
  }
}

class Search {
  #visits = 0;

  follow(values: readonly unknown[], path: JsonPath): readonly unknown[] {
    return path.reduce<readonly unknown[]>((found, step) => this.#step(found, step), values);
  }

  #step(values: readonly unknown[], step: PathStep): readonly unknown[] {
    this.#visits += values.length;
    if (this.#visits > VISITS_MAX) throw new PathError();
    switch (step.kind) {
      case 'field':
        return values
          .filter((value) => isJsonObject(value) && Object.hasOwn(value, step.name))
          .map((value: any) => value[step.name]);
      case 'wildcard':
        return values.flatMap(childrenOf);
      case 'recursive':
        return values.flatMap((value) => this.#all(value));
      case 'slice':
        return values.flatMap((value) => sliceItems(value, step));
      case 'union':
        return step.paths.flatMap((path) => this.follow(values, path));
      case 'filter':
        return values.flatMap((value) => this.#filtered(value, step));
      case 'constant':
        return typeof step.value === 'string' ? [step.value] : values.map(() => step.value);
    }
  }

  /** The value and all its descendants, excluding those without children. */
  #all(value: unknown): readonly unknown[] {
    const parts = childrenOf(value);
    if (parts.length === 0) return [];
    this.#visits += parts.length;
    if (this.#visits > VISITS_MAX) throw new PathError();
    return [value, ...parts.flatMap((part) => this.#all(part))];
  }

  #filtered(value: unknown, { left, operator, right }: PathStep & { kind: 'filter' }): readonly unknown[] {
    if (!Array.isArray(value)) throw new PathError();
    return value.filter((item: unknown) => {
      const found = this.follow([item], left);
      if (operator === '') return found.length > 0;
      const wanted = this.follow([item], right);
      if (found.length > 1 || wanted.length > 1) throw new PathError();
      return found.length + wanted.length === 2 && compareValues(found[0], operator, wanted[0]);
    });
  }
}

function childrenOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  return isJsonObject(value) ? Object.values(value) : [];
}

function sliceItems(value: unknown, { start, end, step }: PathStep & { kind: 'slice' }): readonly unknown[] {
  if (value === null || value === undefined) return [];
  if (!Array.isArray(value)) throw new PathError();
  const from = start < 0 ? start + value.length : start;
  const to = end === undefined ? value.length : end < 0 ? end + value.length : end;
  if (from === to) return [];
  if (from < 0 || from >= value.length || to > value.length || from > to || step < 1) throw new PathError();
  return value.slice(from, to).filter((_, at) => at % step === 0);
}

/** Only values of one type can be compared. */
function compareValues(left: unknown, operator: string, right: unknown): boolean {
  const type = typeof left;
  if (type !== typeof right || !['string', 'number', 'boolean'].includes(type)) throw new PathError();
  const [a, b] = [left as string, right as string];
  switch (operator) {
    case '==':
      return a === b;
    case '!=':
      return a !== b;
    case '<':
      return a < b;
    case '<=':
      return a <= b;
    case '>':
      return a > b;
    case '>=':
      return a >= b;
    default:
      throw new PathError();
  }
}

/** Building blocks for validating the messages of agents, which may be malicious. */
import { BadRequestError } from '../errors.js';

/** Returns the sanitized value. Throws BadRequestError. */
export type Check = (value: unknown, path: string) => unknown;
export type Shape = Readonly<Record<string, Check>>;

export function refuse(path: string, reason: string): never {
  throw new BadRequestError(`${path} ${reason}`);
}

/** Fields that are not in the shape are dropped. */
export const object = (shape: Shape): Check => {
  const fields = Object.entries(shape);
  return (value, path) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) refuse(path, 'must be an object');
    const checked: Record<string, unknown> = {};
    for (const [name, check] of fields) {
      const field: unknown = Object.hasOwn(value, name) ? (value as Record<string, unknown>)[name] : undefined;
      const checkedValue = check(field, `${path}.${name}`);
      if (checkedValue !== undefined) checked[name] = checkedValue;
    }
    return checked;
  };
};

export const list =
  (item: Check, max: number): Check =>
  (value, path) => {
    if (!Array.isArray(value) || value.length > max) refuse(path, `must be a list of at most ${max} items`);
    return Array.from(value, (element, i) => item(element, `${path}[${i}]`));
  };

export const optional =
  (check: Check): Check =>
  (value, path) =>
    value === undefined || value === null ? undefined : check(value, path);

export const text =
  (pattern: RegExp, max: number): Check =>
  (value, path) => {
    if (typeof value !== 'string' || value.length > max || !pattern.test(value))
      refuse(path, 'must be a string of valid format and length');
    return value;
  };

export const oneOf =
  (...values: readonly string[]): Check =>
  (value, path) => {
    if (!values.includes(value as string)) refuse(path, `must be one of ${values.join(', ')}`);
    return value;
  };

export const nonNegativeInteger: Check = (value, path) => {
  if (!Number.isSafeInteger(value) || (value as number) < 0) refuse(path, 'must be a non-negative integer');
  return value;
};

export const amount: Check = (value, path) => {
  if (typeof value !== 'number' || !Number.isFinite(value) || value < 0) refuse(path, 'must be a non-negative number');
  return value;
};

/** Whether objects and arrays are nested at most `depth` deep, so that code can recurse into the value. */
export const isShallow = (value: unknown, depth: number): boolean =>
  typeof value !== 'object' ||
  value === null ||
  ArrayBuffer.isView(value) ||
  (depth > 0 && Object.values(value).every((inner) => isShallow(inner, depth - 1)));

/** Whether JSON.parse could have produced the value. Throws RangeError if it is cyclic or nested too deeply. */
export function isPlain(value: unknown): boolean {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (typeof value === 'number') return Number.isFinite(value);
  if (Array.isArray(value)) return value.every(isPlain);
  if (typeof value !== 'object') return value === undefined;
  const prototype: unknown = Object.getPrototypeOf(value);
  return (prototype === Object.prototype || prototype === null) && Object.values(value).every(isPlain);
}

/** Lists the fields in which two versions of an object differ. Pure. */
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';

export interface ChangedField {
  /** An item of a list with names is `[name]`. */
  readonly path: readonly string[];
  /** Undefined if the field is removed. */
  readonly value: unknown;
}

/** Their entries are judged one by one, even if the whole field is new or removed. */
const CONTAINERS = new Set(['metadata', 'labels', 'annotations', 'data', 'binaryData', 'resources', 'limits', 'env']);

function byName(list: unknown): Record<string, unknown> | undefined {
  if (!Array.isArray(list)) return undefined;
  const entries = list.map((item: unknown) => [`[${String((item as { name?: string })?.name)}]`, item] as const);
  const isNamed = list.every((item) => isJsonObject(item) && typeof item['name'] === 'string');
  return isNamed && new Map(entries).size === list.length ? Object.fromEntries(entries) : undefined;
}

function partsOf(value: unknown, isContainer: boolean): Record<string, unknown> | undefined {
  if (value === undefined || value === null) return isContainer ? {} : undefined;
  return isJsonObject(value) ? value : byName(value);
}

export function findChangedFields(before: unknown, after: unknown, path: readonly string[] = []): ChangedField[] {
  if (deepEqual(before, after)) return [];
  const isContainer = CONTAINERS.has(path.at(-1) ?? '');
  const [old, next] = [partsOf(before, isContainer), partsOf(after, isContainer)];
  if (!old || !next) return [{ path, value: after }];
  const own = (parts: Record<string, unknown>, name: string) => (Object.hasOwn(parts, name) ? parts[name] : undefined);
  const names = Object.keys({ ...old, ...next });
  const inner = names.flatMap((name) => findChangedFields(own(old, name), own(next, name), [...path, name]));
  return Array.isArray(before) && isReordered(old, next) ? [{ path, value: after }, ...inner] : inner;
}

function isReordered(before: object, after: object): boolean {
  const sharedOf = (parts: object, other: object) => Object.keys(parts).filter((name) => Object.hasOwn(other, name));
  return !deepEqual(sharedOf(before, after), sharedOf(after, before));
}

/** Whether the field is at or below one of the paths, in which `[]` stands for any item of a list. */
export function isWithin({ path }: ChangedField, prefixes: readonly string[]): boolean {
  const text = `${path.map((part) => (part.startsWith('[') ? '[]' : `.${part}`)).join('')}.`;
  return prefixes.some((prefix) => text.startsWith(`.${prefix}.`) || text.startsWith(`.${prefix}[`));
}

/** Gives a value only for a container's image, because others may be secret. */
export function describeField({ path, value }: ChangedField): string {
  const text = path.map((part, i) => (i === 0 || part.startsWith('[') ? part : `.${part}`)).join('');
  if (value === undefined) return `${text} (removed)`;
  const isImage = path.at(-1) === 'image' && ['containers', 'initContainers'].includes(path.at(-3) ?? '');
  return isImage && typeof value === 'string' ? `${text} (${value})` : text;
}

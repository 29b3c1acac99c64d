import type { JsonSchema } from '../types/json-schema.js';

type Raw = Readonly<Record<string, unknown>>;

const none = () => undefined;

/**
 * Correlates list items between the old and the new object by their keys. Only lists with x-kubernetes-list-type `map`
 * are correlated; items of other lists have no `oldSelf`.
 */
export function itemFinder(schema: JsonSchema): (old: unknown) => (item: unknown) => unknown {
  const names = schema['x-kubernetes-list-type'] === 'map' ? (schema['x-kubernetes-list-map-keys'] ?? []) : [];
  if (names.length === 0) return () => none;
  return (old) => {
    if (!Array.isArray(old) || old.length === 0) return none;
    let byKey: Map<string | undefined, unknown> | undefined;
    return (item) => {
      byKey ??= new Map(old.toReversed().map((other) => [keyOf(other, names), other])); // The first duplicate wins.
      const key = keyOf(item, names);
      return key === undefined ? undefined : byKey.get(key);
    };
  };
}

/** Returns undefined if the item lacks one of the keys. */
function keyOf(item: unknown, names: readonly string[]): string | undefined {
  if (typeof item !== 'object' || item === null || !names.every((name) => Object.hasOwn(item, name))) return undefined;
  return JSON.stringify(names.map((name) => (item as Raw)[name]));
}

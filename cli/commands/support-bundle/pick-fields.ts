/** Copies the listed fields of a JSON value, and no others. Pure. */

/** Each path is a list of field names separated by dots. Arrays are passed through: `spec.containers.name`. */
export function pickFields(value: unknown, paths: readonly string[]): unknown {
  if (paths.includes('')) return value;
  if (Array.isArray(value)) return value.map((item) => pickFields(item, paths));
  if (typeof value !== 'object' || value === null) return undefined;
  const fields = Object.entries(value).flatMap(([name, field]) => {
    const rest = paths.flatMap((path) => (`${path}.`.startsWith(`${name}.`) ? path.slice(name.length + 1) : []));
    return rest.length > 0 ? [[name, pickFields(field, rest)]] : [];
  });
  return Object.fromEntries(fields);
}

/** `within('spec', 'a b')` is `['spec.a', 'spec.b']`. */
export const within = (parent: string, names: string): string[] =>
  names.split(/\s+/).map((name) => (parent ? `${parent}.${name}` : name));

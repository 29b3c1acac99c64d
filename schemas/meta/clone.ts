/** Returns a deep copy of a JSON value. */
export function cloneJson<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(cloneJson) as T;
  if (value instanceof Number) return value; // An exact number, which a double would round.
  const copy: Record<string, unknown> = {};
  for (const key in value) {
    const field: unknown = cloneJson(value[key]);
    if (key !== '__proto__') copy[key] = field;
    // Clients may use this key; an assignment would set the prototype instead.
    else Object.defineProperty(copy, key, { value: field, enumerable: true, configurable: true, writable: true });
  }
  return copy as T;
}

/** Freezes a JSON value and everything in it, so that a mutation throws TypeError. Returns the value itself. */
export function deepFreeze<T>(value: T): T {
  // A loop, because users' objects may be nested more deeply than the stack allows.
  const pending: unknown[] = [value];
  while (pending.length > 0) {
    const next = pending.pop();
    if (typeof next !== 'object' || next === null) continue;
    for (const inner of Object.values(Object.freeze(next))) pending.push(inner);
  }
  return value;
}

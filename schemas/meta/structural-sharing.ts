/**
 * Structural sharing between two versions of an object, so that later comparisons can detect equal parts by identity.
 */
type Fields = Record<string, unknown>;

/**
 * Returns `next` with every part that equals its counterpart in `previous` replaced by that counterpart; `previous`
 * itself if they are entirely equal. Absent and undefined fields are equal. Mutates neither argument.
 */
export function shareEqualParts(next: unknown, previous: unknown): unknown {
  if (next === previous || typeof next !== 'object' || typeof previous !== 'object') return next;
  if (next === null || previous === null || Array.isArray(next) !== Array.isArray(previous)) return next;
  return Array.isArray(next)
    ? shareItems(next, previous as readonly unknown[])
    : shareFields(next as Fields, previous as Fields);
}

function shareItems(next: readonly unknown[], previous: readonly unknown[]): readonly unknown[] {
  let made: unknown[] | undefined;
  for (let i = 0; i < next.length; i++) {
    const item = shareEqualParts(next[i], previous[i]);
    if (made) made.push(item);
    else if (item !== previous[i] || i >= previous.length) made = [...previous.slice(0, i), item];
  }
  return made ?? (next.length === previous.length ? previous : previous.slice(0, next.length));
}

function shareFields(next: Fields, previous: Fields): Fields {
  let made: Fields | undefined;
  let count = 0;
  for (const name in next) {
    if (next[name] === undefined) continue;
    const value = shareEqualParts(next[name], previous[name]);
    if (!made && value === previous[name]) {
      count++;
      continue;
    }
    made ??= withEqual(name, next, previous);
    made = withField(name, value, made, next);
  }
  if (made) return made;
  for (const name in previous) if (previous[name] !== undefined) count--;
  return count === 0 ? previous : withEqual(undefined, next, previous);
}

/** Returns `next` with the fields before `end`, which are known to be equal, taken from `previous`. */
function withEqual(end: string | undefined, next: Fields, previous: Fields): Fields {
  let made = next;
  for (const name in next) {
    if (name === end) break;
    if (next[name] !== undefined) made = withField(name, previous[name], made, next);
  }
  return made;
}

/** Sets a field, copying `next` on the first change. */
function withField(name: string, value: unknown, made: Fields, next: Fields): Fields {
  if (value === next[name] || name === '__proto__') return made;
  const copy = made === next ? { ...next } : made;
  copy[name] = value;
  return copy;
}

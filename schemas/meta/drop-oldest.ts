/**
 * Bounds a Map that is used as a cache by deleting its oldest entries. It deletes an eighth at once: V8 finds a Map's
 * first entry by scanning past all deleted ones, so deleting one entry per insertion would take linear time.
 */
export function dropOldest(map: Map<unknown, unknown>, sizeMax: number): void {
  if (map.size <= sizeMax) return;
  let surplus = map.size - sizeMax + (sizeMax >> 3);
  for (const key of map.keys()) {
    if (surplus-- <= 0) return;
    map.delete(key);
  }
}

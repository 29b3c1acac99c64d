/** Orders a merged list: items follow the patch's order, and server-only items keep their relative positions. */

const identity = (item: unknown) => item;

function positions(list: readonly unknown[], keyOf: (item: unknown) => unknown): Map<unknown, number> {
  const result = new Map<unknown, number>();
  for (const [index, item] of list.entries()) {
    const key = keyOf(item);
    if (!result.has(key)) result.set(key, index);
  }
  return result;
}

/** A stable sort. Items that are not in `order` go last. */
function sortedBy(items: unknown[], order: ReadonlyMap<unknown, number>, keyOf: (item: unknown) => unknown): unknown[] {
  const rank = (item: unknown) => order.get(keyOf(item)) ?? order.size;
  return items.sort((a, b) => rank(a) - rank(b));
}

/**
 * Sorts the items in `patchOrder` by that order and the others by `serverOrder`, then interleaves them: a server-only
 * item stays before a patched item if it preceded it on the server.
 */
export function inServerOrder(
  items: readonly unknown[],
  patchOrder: readonly unknown[],
  serverOrder: readonly unknown[],
  keyOf: (item: unknown) => unknown = identity,
): unknown[] {
  const patchPositions = positions(patchOrder, keyOf);
  const server = positions(serverOrder, keyOf);
  const named = sortedBy(
    items.filter((item) => patchPositions.has(keyOf(item))),
    patchPositions,
    keyOf,
  );
  const others = sortedBy(
    items.filter((item) => !patchPositions.has(keyOf(item))),
    server,
    keyOf,
  );
  return interleave(others, named, (item) => server.get(keyOf(item)));
}

function interleave(
  others: unknown[],
  named: unknown[],
  serverIndex: (item: unknown) => number | undefined,
): unknown[] {
  const result: unknown[] = [];
  let i = 0;
  for (const item of named) {
    const limit = serverIndex(item);
    while (i < others.length && limit !== undefined && (serverIndex(others[i]) ?? Number.POSITIVE_INFINITY) < limit) {
      result.push(others[i++]);
    }
    result.push(item);
  }
  return [...result, ...others.slice(i)];
}

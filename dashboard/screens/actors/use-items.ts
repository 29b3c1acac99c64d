/** The items of a watch of `/troupe/v1/hosts` or `/troupe/v1/actors`. */
import type { Differences } from '../../../schemas/chaos/actors-api.js';
import type { Live } from '../../data/live.js';
import { useStream } from '../../data/use-stream.js';

export interface Items<T> {
  /** An item that has not changed stays the same object. */
  readonly byId: ReadonlyMap<string, T>;
  /** Why the items are stale. */
  readonly error: string | undefined;
}

function applyDifferences<T>(before: Items<T> | undefined, { put, remove, error }: Differences<T>): Items<T> {
  const byId = new Map(before?.byId);
  for (const item of put) byId.set(item.id, item);
  for (const id of remove) byId.delete(id);
  return { byId, error };
}

export const useItems = <T>(path: string): Live<Items<T>> =>
  useStream<Items<T>, Differences<T>>(path, applyDifferences);

export function itemsOf<T extends { readonly item: string }, Kind extends T['item']>(
  items: Items<T> | undefined,
  kind: Kind,
): Extract<T, { item: Kind }>[] {
  return [...(items?.byId.values() ?? [])].filter((one): one is Extract<T, { item: Kind }> => one.item === kind);
}

/** Lists a collection for a command, which needs each object once but no consistent snapshot. */
import { type KubeObject, keyOfObject } from '../schemas/meta/object.js';
import { hasCode } from './server-error.js';
import { type ReadPage, readPages } from './transport/read-pages.js';

export interface VersionedList<T> {
  readonly items: readonly T[];
  readonly resourceVersion: string;
}

/** A token lasts minutes, and a repeated list skips quickly what it has yielded. */
const RESTARTS_MAX = 3;

/** After a continue token has expired, the list starts again and omits the objects that it has already yielded. */
export async function* listInPages<T>(read: ReadPage<T>): AsyncGenerator<T> {
  const yielded = new Set<string>();
  for (let restarts = 0; ; restarts++) {
    try {
      for await (const page of readPages(read)) {
        const items = page.items ?? [];
        const unseen = restarts === 0 ? items : items.filter((item) => !yielded.has(keyOf(item)));
        if (page.metadata?.continue) for (const item of unseen) yielded.add(keyOf(item));
        yield* unseen;
      }
      return;
    } catch (error) {
      if (!hasCode(error, 410) || restarts === RESTARTS_MAX) throw error;
    }
  }
}

/** Also returns the version of the first page. A watch that starts there misses no change. */
export async function listWithVersion<T>(read: ReadPage<T>): Promise<VersionedList<T>> {
  let resourceVersion: string | undefined;
  const readAndNote: ReadPage<T> = async (token) => {
    const page = await read(token);
    resourceVersion ??= page.metadata?.resourceVersion;
    return page;
  };
  const items = await Array.fromAsync(listInPages(readAndNote));
  return { items, resourceVersion: resourceVersion ?? '' };
}

const keyOf = (item: unknown): string => keyOfObject(item as KubeObject);

/** Lists a collection for a command, which needs each object once but no consistent snapshot. */
import { type KubeObject, keyOfObject } from '../schemas/meta/object.js';
import { hasCode } from './server-error.js';
import { type Page, readPages } from './transport/read-pages.js';

/** A token lasts minutes, and a repeated list skips quickly what it has yielded. */
const RESTARTS_MAX = 3;

/** After a continue token has expired, the list starts again and omits the objects that it has already yielded. */
export async function* listInPages<T>(read: (token: string | undefined) => Promise<Page<T>>): AsyncGenerator<T> {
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

const keyOf = (item: unknown): string => keyOfObject(item as KubeObject);

/** Lists objects in pages. */
import type { KubeObject } from '../schemas/meta/object.js';
import type { ClusterClient } from './cluster-client.js';

/** Even if each object has the maximum size, a page fits in memory. */
const PAGE_ITEMS = '100';

export async function* listPaged<T = KubeObject>(client: ClusterClient, where: string): AsyncGenerator<T> {
  let next: string | undefined;
  do {
    const page = await client.get<{ items: T[]; metadata: { continue?: string } }>(where, {
      limit: PAGE_ITEMS,
      continue: next,
    });
    yield* page.items;
    next = page.metadata.continue;
  } while (next);
}

export async function listAll<T = KubeObject>(client: ClusterClient, where: string): Promise<T[]> {
  const items: T[] = [];
  for await (const item of listPaged<T>(client, where)) items.push(item);
  return items;
}

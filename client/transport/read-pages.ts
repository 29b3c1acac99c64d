/** Reads a collection page by page. */

/** kubectl's default. */
export const PAGE_ITEMS = 500;
/** Far more than any cluster needs. It stops a server that never sends a last page. */
const PAGES_MAX = 20_000;

export interface Page<T> {
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
  readonly items: readonly T[] | null;
}

/** Calls `read` with each page's continue token, which is undefined for the first. */
export async function* readPages<T>(read: (token: string | undefined) => Promise<Page<T>>): AsyncGenerator<Page<T>> {
  let token: string | undefined;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const page = await read(token);
    yield page;
    token = page.metadata?.continue;
    if (!token) return;
  }
  throw new Error(`failed to list objects: the server sent ${PAGES_MAX} pages, and no last one`);
}

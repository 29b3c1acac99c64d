/** Splits any number of items into pages that each fit into a bus message. */

/** Far below NATS' default limit of 1 MB, because the JSON length only estimates the message size. */
const PAGE_CHARS_MAX = 256 * 1_024;

export type FeedPage = readonly (readonly [key: string, item: unknown])[];

/** Returns at least one page, which may be empty. */
export function pagesOf(items: ReadonlyMap<string, unknown>): FeedPage[] {
  let page: [string, unknown][] = [];
  let chars = 0;
  const pages: FeedPage[] = [page];
  for (const [key, item] of items) {
    const length = key.length + (JSON.stringify(item)?.length ?? 0);
    if (chars > 0 && chars + length > PAGE_CHARS_MAX) {
      page = [];
      chars = 0;
      pages.push(page);
    }
    page.push([key, item]);
    chars += length;
  }
  return pages;
}

/** Reads a part of a type through its index, and builds that index. */
import type { StoredSnapshot, StoreType } from '../snapshot-store.js';
import type { StoreLimits } from '../store-limits.js';
import { hasNamespaceOf, type IndexedCounts, type StorePart } from '../store-part.js';
import { type IndexRange, keyOfMember, membersOf, rangeOfNamespace, rangesOf } from './index-members.js';
import { BEGIN_INDEX, COUNT_INDEX, FILL_INDEX, READ_INDEX } from './index-scripts.js';
import { READ_OBJECTS } from './read-scripts.js';
import { bucketKey } from './redis-keys.js';
import type { RedisLink } from './redis-link.js';
import { decodeSnapshot } from './redis-rows.js';
import type { RedisScript } from './redis-script.js';

type Page = readonly StoredSnapshot[];
type ObjectsAnswer = [read: number, ...rows: Buffer[]];

const MEMBERS_PER_READ = 1_024;

/** The index is absent, is being built, or has become invalid during the read. */
class NoIndexError extends Error {}

export class IndexReader {
  constructor(
    private readonly link: Pick<RedisLink, 'read'>,
    private readonly tag: string,
    private readonly limits: StoreLimits,
  ) {}

  /** Returns undefined if the index is not complete. */
  async count(namespace: string, countMax: number): Promise<IndexedCounts | undefined> {
    const { min, max } = rangeOfNamespace(namespace);
    const counts = (await this.link.read(COUNT_INDEX, this.tag, [min, max, countMax])) as [number, number] | null;
    return counts ? { total: counts[0], inNamespace: counts[1] } : undefined;
  }

  /** Without a complete index, also after some pages, it yields all that `scan` does. */
  async *load(part: StorePart, scan: () => AsyncIterable<Page>): AsyncIterable<Page> {
    try {
      yield* this.#readAhead(part);
    } catch (error) {
      if (!(error instanceof NoIndexError)) throw error;
      yield* scan();
    }
  }

  /** The next page is read while the caller uses the current one. */
  async *#readAhead(part: StorePart): AsyncIterable<Page> {
    const pages = this.#pages(part);
    for (let page = await pages.next(); !page.done;) {
      const next = pages.next();
      next.catch(() => {}); // The error is thrown when this page is awaited.
      yield page.value;
      page = await next;
    }
  }

  async *#pages(part: StorePart): AsyncGenerator<Page, void> {
    // All ranges are read in one round trip, because a busy host takes long for each.
    for (let ranges = rangesOf(part); ranges.length > 0;) {
      const found = await Promise.all(ranges.map((range) => this.#readRange(range, part)));
      yield* this.#objects(found.flatMap(({ keys }) => keys));
      ranges = found.flatMap(({ rest }) => rest ?? []);
    }
  }

  async #readRange(range: IndexRange, part: StorePart): Promise<{ keys: string[]; rest: IndexRange | undefined }> {
    const found = (await this.link.read(READ_INDEX, this.tag, [range.min, range.max, MEMBERS_PER_READ])) as
      | Buffer[]
      | null;
    if (!found) throw new NoIndexError();
    const members = found.map((member) => member.toString());
    const isWanted = (key: string): boolean => !part.skips?.(key) && !(range.isOfNode && hasNamespaceOf(part, key));
    const rest = members.length === MEMBERS_PER_READ ? { ...range, min: `(${members.at(-1)!}` } : undefined;
    return { keys: members.map(keyOfMember).filter(isWanted), rest };
  }

  async *#objects(keys: readonly string[]): AsyncIterable<Page> {
    const { pageEntriesMax, pageBytesMax } = this.limits;
    for (let from = 0; from < keys.length;) {
      const wanted = keys.slice(from, from + pageEntriesMax);
      const args = [pageBytesMax, ...wanted.flatMap((key) => [bucketKey(key), key])];
      const [read, ...rows] = (await this.link.read(READ_OBJECTS, this.tag, args)) as ObjectsAnswer;
      const page: StoredSnapshot[] = [];
      for (let i = 0; i < rows.length; i += 3)
        page.push(decodeSnapshot(rows[i]!.toString(), rows[i + 1]!, rows[i + 2]!));
      if (page.length > 0) yield page;
      from += read;
    }
  }
}

export interface IndexBuild {
  readonly type: StoreType;
  /** Scans the whole type. */
  readonly scan: () => AsyncIterable<Page>;
  /** Runs a script on the type, with the run id as its first argument. */
  readonly write: (script: RedisScript, args: readonly (string | number)[]) => Promise<unknown>;
}

/** Any number of hosts may run it at once, and it may be interrupted at any point. No object is changed. */
export async function buildIndex({ type, scan, write }: IndexBuild): Promise<void> {
  const build = (await write(BEGIN_INDEX, [])) as [build: string, generation: string] | null;
  if (!build) return;
  const fill = async (page: Page, isLast: boolean): Promise<boolean> => {
    const objects = page.map((snapshot) => [bucketKey(snapshot.key), snapshot.key, membersOf(type, snapshot)]);
    return (await write(FILL_INDEX, [...build, isLast ? 1 : 0, JSON.stringify(objects)])) === 1;
  };
  for await (const page of scan()) if (!(await fill(page, false))) return;
  await fill([], true);
}

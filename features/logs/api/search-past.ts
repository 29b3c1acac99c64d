/** Searches the archives of many nodes, and merges their replies. */
import type { FoundGap, FoundLine, LogQuery, NodeSearchItem, SearchItem } from '../../../schemas/logs/log-search.js';
import { searchLimits } from '../../../schemas/logs/log-search.js';
import { NewestLines } from '../../../schemas/logs/newest-lines.js';
import type { NodeFailure } from '../../../schemas/messages/node-queries.js';
import type { NodeQuerier } from '../../../runtime/services/node-querier.js';
import { stamp as stampNode } from '../../../gateway/node-queries/stamp-lines.js';

export interface Search {
  readonly querier: NodeQuerier;
  readonly query: LogQuery;
  /** Replaces the check of replies if members take the place of nodes. */
  readonly stamp?: typeof stampNode;
  readonly signal?: AbortSignal;
  /** Resolves when the client can take more. */
  readonly write: (items: readonly SearchItem[]) => Promise<void>;
}

const ITEMS_PER_WRITE = 200;

/** Writes the results and the summary. Returns the time up to which each node that answered has searched. */
export async function searchPast(search: Search, nodes: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const { querier, query, signal, write, stamp = stampNode } = search;
  const newest = query.tail === undefined ? undefined : new NewestLines<FoundLine>(query.tail);
  const gaps: FoundGap[] = [];
  const ends = new Map<string, string>();
  let [lines, isTruncated] = [0, false];
  const receive = async (node: string, items: readonly NodeSearchItem[]) => {
    const found = stamp(node, items);
    for (const item of found) {
      if (!newest) lines += item.kind === 'Line' ? 1 : 0;
      else if (item.kind === 'Line') newest.add(item);
      else if (gaps.length < searchLimits.gapsMax) gaps.push(item);
      else isTruncated = true;
    }
    if (!newest) await write(found);
    const last = items.at(-1);
    if (last?.kind !== 'End') return;
    ends.set(node, String(last.time));
    isTruncated ||= last.isTruncated;
  };
  // Once there are enough lines, the remaining nodes need not look at older ones.
  const request = (): LogQuery => (newest?.cutoff ? { ...query, since: newest.cutoff } : query);
  const failures = await querier.queryAll(nodes, { name: 'logs', request, receive, signal }, query.timeoutMs);
  const failed = new Set(failures.map(({ node }) => node));
  const unfinished = nodes.filter((node) => !failed.has(node) && !ends.has(node));
  failures.push(
    ...unfinished.map((node): NodeFailure => ({ node, reason: 'Error', message: 'the reply is incomplete' })),
  );
  if (newest) {
    const sorted = newest.sorted();
    const all = [...gaps.filter(({ until }) => until >= (newest.cutoff ?? '')), ...sorted];
    // A gap comes before the line that ends it.
    const timeOf = (item: FoundLine | FoundGap) => (item.kind === 'Line' ? item.time : item.until);
    all.sort((a, b) => (timeOf(a) < timeOf(b) ? -1 : timeOf(a) > timeOf(b) ? 1 : 0));
    for (let at = 0; at < all.length; at += ITEMS_PER_WRITE) await write(all.slice(at, at + ITEMS_PER_WRITE));
    lines = sorted.length;
    isTruncated ||= newest.cutoff !== undefined;
  }
  await write([
    ...failures.map((failure): SearchItem => ({ kind: 'NodeFailure', ...failure })),
    { kind: 'Summary', nodes: nodes.length, failedNodes: failures.length, lines, isTruncated },
  ]);
  return ends;
}

/**
 * A cache hides summaries from all readers that have not asked for them. A summary that was taken for the pod could be
 * written back to the store, or sent to a node.
 */
import { SlabEntry } from './cache-entry.js';
import type { ChangeEvent } from './change.js';

export class SummaryEntry extends SlabEntry {}

export const isSummaryEntry = (entry: unknown): boolean => entry instanceof SummaryEntry;

/** Returns the change as a cache without summaries would report it. `previous` must be the entry that it replaced. */
export function hideSummary(change: ChangeEvent): ChangeEvent {
  const { kind, storeGeneration, revision, entry, previous } = change;
  const wasSummary = isSummaryEntry(previous);
  if (!wasSummary && !isSummaryEntry(entry)) return change;
  if (kind !== 'deleted' && !isSummaryEntry(entry)) return { ...change, kind: 'added', previous: undefined };
  if (!wasSummary && previous instanceof SlabEntry) return { ...change, kind: 'deleted', entry: previous };
  return { kind: 'marker', storeGeneration, revision, key: '', entry: undefined, previous: undefined };
}

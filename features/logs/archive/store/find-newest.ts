/** Finds the newest matching lines of many runs. It scans the newest blocks first, and stops once it has enough. */
import type { LogGap, LogRecord, LogRun } from '../../../../schemas/logs/log-run.js';
import { type LogSelection, searchLimits } from '../../../../schemas/logs/log-search.js';
import { NewestLines } from '../../../../schemas/logs/newest-lines.js';
import { compileScanner } from '../line-scanner.js';
import type { NewestItems } from '../log-archive.js';
import { gapItem, lineItem, overlaps } from '../select-runs.js';
import { blocksOf, damageOf } from './read-run.js';
import type { StoredRun } from './stored-run.js';

/** `pause` lets the capture run between blocks, and rejects at the deadline. */
export async function findNewest(
  runs: readonly StoredRun[],
  selection: LogSelection,
  count: number,
  pause: () => Promise<void>,
): Promise<NewestItems> {
  if (count === 0) return { items: [], isTruncated: false };
  const scan = compileScanner(selection);
  const newest = new NewestLines<LogRecord & { readonly run: LogRun }>(count, (a, b) => a.offset - b.offset);
  const gaps: { readonly run: LogRun; readonly gap: LogGap }[] = [];
  const blocks = runs
    .flatMap((stored) => [...blocksOf(stored)].map((block) => ({ stored, block })))
    .filter(({ block }) => overlaps(block, selection))
    .sort((a, b) => (a.block.until < b.block.until ? 1 : -1));
  for (const { stored, block } of blocks) {
    if (newest.cutoff !== undefined && block.until < newest.cutoff) break;
    const { run, dropped } = stored.metadata;
    if (dropped && block.offset < dropped.offset) continue;
    const text = block.load(0);
    if (text) for (const record of scan(text, block.offset)) newest.add({ ...record, run });
    else gaps.push({ run, gap: damageOf(block) });
    await pause();
  }
  const lines = newest.sorted().map((line) => lineItem(line.run, line));
  for (const { run, dropped, gaps: own } of runs.map(({ metadata }) => metadata))
    for (const gap of dropped ? [dropped, ...own] : own) gaps.push({ run, gap });
  const shown = gaps
    .filter(({ gap }) => overlaps(gap, { ...selection, since: newest.cutoff ?? selection.since }))
    .sort((a, b) => (a.gap.until < b.gap.until ? -1 : 1))
    .slice(-searchLimits.gapsMax);
  const items = [...shown.map(({ run, gap }) => gapItem(run, gap)), ...lines];
  return { items, isTruncated: newest.cutoff !== undefined };
}

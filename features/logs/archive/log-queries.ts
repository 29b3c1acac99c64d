/** Answers gateways' searches and purges. The gateway has authorized them, and the selector carries the user's scope. */
import type { Clock } from '../../../runtime/process/clock.js';
import { TooManyRequestsError } from '../../../schemas/errors.js';
import { logTimeOf } from '../../../schemas/logs/log-run.js';
import type { LogQuery, NodeSearchItem, RunSelector } from '../../../schemas/logs/log-search.js';
import type { SendReply } from '../../../node-agent/node/node-queries.js';
import { earlier } from '../../../node-agent/log-files/cri-text.js';
import type { ArchivedRun } from './log-archive.js';
import type { NodeLogs, Searcher } from './node-logs.js';
import { compileRunSelector, gapItem, lineItem } from './select-runs.js';

/** Each may hold tens of megabytes. */
const SORTED_SEARCHES_MAX = 4;
const WAITING_SEARCHES_MAX = 64;
/** A line may reach its file this much later than its timestamp. When following, newer lines belong to the live part. */
const WRITE_DELAY_MS = 1_000;
/** Small batches keep the agent's thread responsive while it encodes them. */
const BATCH_BYTES = 256 * 1024;
const ITEMS_PER_WRITE = 500;

interface Search {
  readonly searcher: Searcher;
  readonly query: LogQuery;
  readonly send: SendReply;
  readonly signal: AbortSignal;
}

export class LogQueries {
  /** Sorted searches queue in these lanes. Each promise settles when its lane is free. */
  readonly #lanes = Array.from({ length: SORTED_SEARCHES_MAX }, () => ({ free: Promise.resolve(), waiting: 0 }));

  constructor(
    private readonly logs: NodeLogs,
    private readonly clock: Clock,
  ) {}

  async search(request: LogQuery, send: SendReply, signal: AbortSignal): Promise<void> {
    const searcher = await this.logs.searcherOf(request.source);
    if (request.follow === 'live') return searcher && this.#follow({ searcher, query: request, send, signal });
    const time = logTimeOf(this.clock.now() - WRITE_DELAY_MS);
    const query = request.follow ? { ...request, until: earlier(request.until ?? time, time) } : request;
    let isTruncated = false;
    if (searcher) {
      await searcher.catchUp();
      const search = { searcher, query, send, signal };
      if (query.tail !== undefined) isTruncated = await this.#inLane(() => sendNewest(search));
      else for (const run of byAge(await searcher.runs(query))) await sendRun(search, run, 0);
    }
    await send([{ kind: 'End', time, isTruncated } satisfies NodeSearchItem]);
  }

  async purge(selector: RunSelector, send: SendReply): Promise<void> {
    const searcher = await this.logs.searcherOf(selector.source);
    await send([(await searcher?.purge(selector)) ?? { runs: 0, lines: 0 }]);
  }

  async #inLane<T>(work: () => Promise<T>): Promise<T> {
    const lane = this.#lanes.reduce((a, b) => (b.waiting < a.waiting ? b : a));
    if (lane.waiting * SORTED_SEARCHES_MAX >= WAITING_SEARCHES_MAX)
      throw new TooManyRequestsError('too many log searches are running on the node; try again later');
    lane.waiting++;
    const result = lane.free.then(work);
    const leave = () => void lane.waiting--;
    lane.free = result.then(leave, leave);
    return result;
  }

  async #follow(search: Search): Promise<void> {
    const { searcher, query, signal } = search;
    const isSelected = compileRunSelector(query);
    const cursors = new Map<string, number>();
    const changed = new Set<string>();
    let wake = Promise.withResolvers<void>();
    const unsubscribe = this.logs.onChange((ids) => {
      for (const id of ids) changed.add(id);
      wake.resolve();
    });
    signal.addEventListener('abort', () => wake.resolve());
    try {
      for (let runs = await searcher.runs(query); !signal.aborted;) {
        for (const run of byAge(runs)) cursors.set(run.id, await sendRun(search, run, cursors.get(run.id) ?? 0));
        if (changed.size === 0 && !signal.aborted) await wake.promise;
        wake = Promise.withResolvers();
        const ids = [...changed];
        changed.clear();
        runs = (await searcher.runs(ids)).filter(isSelected);
      }
    } finally {
      unsubscribe();
    }
  }
}

const byAge = (runs: readonly ArchivedRun[]) =>
  runs.toSorted((a, b) => ((a.lastTime ?? '') < (b.lastTime ?? '') ? -1 : 1));

async function sendNewest({ searcher, query, send, signal }: Search): Promise<boolean> {
  signal.throwIfAborted();
  const { items, isTruncated } = await searcher.newest(query, query.tail!, query.timeoutMs);
  for (let at = 0; at < items.length; at += ITEMS_PER_WRITE) await send(items.slice(at, at + ITEMS_PER_WRITE));
  return isTruncated;
}

/** Sends the matching lines from `from` to the run's end as it was listed, and returns the new cursor. */
async function sendRun({ searcher, query, send, signal }: Search, run: ArchivedRun, from: number): Promise<number> {
  if (query.since !== undefined && (run.lastTime ?? '') < query.since) return run.endOffset;
  let cursor = from;
  while (cursor < run.endOffset) {
    signal.throwIfAborted();
    const batch = await searcher.read(run.id, cursor, { filter: query, bytesMax: BATCH_BYTES });
    if (!batch || batch.next <= cursor) break;
    await send([
      ...batch.gaps.map((gap) => gapItem(run, gap)),
      ...batch.records.map((record) => lineItem(run, record)),
    ]);
    cursor = batch.next;
  }
  return cursor;
}

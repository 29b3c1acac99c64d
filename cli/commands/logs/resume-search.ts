/** Continues `troupe logs -f` after the connection was lost, without repeating or missing lines. */
import { hasCode } from '../../../client/server-error.js';
import { type Wait, waitFor } from '../../../client/wait-for.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import { BackOff } from '../../../schemas/back-off.js';
import { FOLLOW_OUTAGE_MS_MAX, LogPosition } from '../../../schemas/logs/log-position.js';
import { logTimeOf } from '../../../schemas/logs/log-run.js';
import type { SearchItem } from '../../../schemas/logs/log-search.js';
import type { Parameters } from './search-parameters.js';

export interface OpenedSearch {
  /** By the server's clock. */
  readonly openedMs: number;
  readonly batches: AsyncIterable<readonly SearchItem[]>;
}

export interface ResumePorts {
  readonly clock: Clock;
  /** The parameters replace those of the command line. */
  readonly open: (parameters: Parameters) => Promise<OpenedSearch>;
  readonly warn: (line: string) => void;
}

/** How far one node's lines may lag behind another's. */
const OVERLAP_MS = 300_000;
/** A shorter connection may have been catching up, one container after another. */
const CAUGHT_UP_MS = 30_000;
const POSITIONS_MAX = 50_000;
const RETRY_MS = { first: 250, max: 2_000 };
const FINAL_CODES = [400, 401, 403, 404];

class SearchProgress {
  hasSummary = false;
  /** Least recently used first. */
  readonly #positions = new Map<string, LogPosition>();
  #newest = '';

  /** `since` moves back to the first line that is printed. Earlier ones were excluded by `--tail` or `--since`. */
  constructor(public since: string) {}

  readonly isNew = (item: SearchItem): boolean => {
    if (item.kind === 'NodeFailure') return true;
    if (item.kind === 'Summary') return !this.hasSummary && (this.hasSummary = true);
    const [stream, time] = item.kind === 'Line' ? [item.stream, item.time] : [item.kind, item.until];
    const key = [item.cluster, item.node, item.podUid, item.container, item.attempt, stream].join('/');
    const position = this.#positions.get(key) ?? new LogPosition();
    this.#positions.delete(key);
    this.#positions.set(key, position);
    if (this.#positions.size > POSITIONS_MAX) this.#positions.delete(this.#positions.keys().next().value!);
    if (item.kind === 'Line' && time < this.since) this.since = time;
    if (time > this.#newest) this.#newest = time;
    return position.advance(time);
  };

  rewind(isCaughtUp: boolean): void {
    const overlap = this.#newest && logTimeOf(Date.parse(this.#newest) - OVERLAP_MS);
    if (isCaughtUp && overlap > this.since) this.since = overlap;
    for (const position of this.#positions.values()) position.rewind();
  }
}

/** Throws if the first search does not complete, the server refuses a later one, or an outage lasts too long. */
export async function* resumeSearch(ports: ResumePorts): AsyncGenerator<readonly SearchItem[]> {
  const { clock, open, warn } = ports;
  let search = await open({});
  const progress = new SearchProgress(logTimeOf(search.openedMs));
  for (let caughtUpMs = clock.monotonic(); ; caughtUpMs = clock.monotonic() + CAUGHT_UP_MS) {
    try {
      for await (const items of search.batches) yield items.filter(progress.isNew);
    } catch (error) {
      if (!progress.hasSummary) throw error;
    }
    if (!progress.hasSummary) return;
    warn('Lost the connection to the API server. Following resumes when it is back.');
    progress.rewind(clock.monotonic() >= caughtUpMs);
    search = await reopen(ports, { sinceTime: progress.since, sinceSeconds: undefined, tail: '-1' });
  }
}

async function reopen({ clock, open }: ResumePorts, parameters: Parameters): Promise<OpenedSearch> {
  const backOff = new BackOff(RETRY_MS.first, RETRY_MS.max);
  const wait: Wait = {
    deadlineMs: FOLLOW_OUTAGE_MS_MAX,
    intervalMs: () => backOff.next(),
    tolerates: (error) => !hasCode(error, ...FINAL_CODES),
    clock,
  };
  await sleep(clock, backOff.next());
  return waitFor(wait, () => open({ ...parameters, resume: 'true' }));
}

/** Follows several log searches, and publishes their merged lines a few times a second. */
import { type LogRow, LogTimeline, timelineLimits } from '../../../schemas/dashboard/log-timeline.js';
import type { FoundGap, FoundLine, SearchItem } from '../../../schemas/logs/log-search.js';
import type { NodeFailure } from '../../../schemas/messages/node-queries.js';
import type { ApiError } from '../../api/api-error.js';
import { withQuery } from '../../api/request.js';
import { subscribe } from '../../api/subscribe.js';

export interface LogState {
  readonly rows: readonly LogRow[];
  /** The number of rows that were ever received. */
  readonly received: number;
  /** The newest item of each container. */
  readonly containers: readonly (FoundLine | FoundGap)[];
  readonly failures: readonly NodeFailure[];
  readonly error: ApiError | undefined;
  readonly isLoading: boolean;
  /** The server has lines from before the first row. */
  readonly hasOlder: boolean;
}

export const LOADING: LogState = {
  rows: [],
  received: 0,
  containers: [],
  failures: [],
  error: undefined,
  isLoading: true,
  hasOlder: false,
};

const PUBLISH_MS = 200;
/** A reopened search repeats this much, because nodes deliver their lines with different delays. */
const OVERLAP_MS = 10_000;

export class LogStream {
  readonly #failures = new Map<string, NodeFailure & { readonly path: string }>();
  readonly #errors = new Map<string, ApiError>();
  readonly #loading: Set<string>;
  readonly #unsubscribes: readonly (() => void)[];
  #timeline = new LogTimeline();
  #pending: (FoundLine | FoundGap)[] = [];
  #pendingCharacters = 0;
  #hasOlder = false;
  #timer: number | undefined;

  constructor(
    paths: readonly string[],
    private readonly tail: number,
    private readonly publish: (state: LogState) => void,
  ) {
    this.#loading = new Set(paths);
    this.#unsubscribes = paths.map((path) => this.#follow(path));
  }

  close(): void {
    clearTimeout(this.#timer);
    for (const unsubscribe of this.#unsubscribes) unsubscribe();
  }

  #follow(path: string): () => void {
    let newest = '';
    let isNew: (item: FoundLine | FoundGap) => boolean;
    const open = (): string => {
      this.#merge();
      isNew = this.#timeline.compileIsNew();
      const sinceTime = newest && new Date(Date.parse(newest) - OVERLAP_MS).toISOString();
      return withQuery(path, { follow: true, sinceTime, tail: sinceTime ? timelineLimits.rows : this.tail });
    };
    const receive = (item: SearchItem): void => {
      if (item.kind === 'NodeFailure') return void this.#failures.set(item.node, { ...item, path });
      if (item.kind === 'Summary') {
        this.#loading.delete(path);
        this.#hasOlder ||= item.isTruncated;
        return;
      }
      if (item.kind !== 'Line' && item.kind !== 'Gap') return;
      // During the search of the past, a node that fails may still have delivered some lines.
      if (!this.#loading.has(path)) this.#failures.delete(item.node);
      if (item.kind === 'Line' && item.time > newest) newest = item.time;
      if (!isNew(item)) return;
      this.#pending.push(item);
      this.#pendingCharacters += item.kind === 'Line' ? item.text.length : 0;
    };
    return subscribe<SearchItem>({
      path: open,
      onOpen: () => {
        this.#errors.delete(path);
        // The search reports them again.
        for (const [node, failure] of this.#failures) if (failure.path === path) this.#failures.delete(node);
      },
      onData: (items) => {
        for (const item of items) receive(item);
        // The timers of a hidden tab run only once a minute.
        if (this.#pending.length > timelineLimits.rows || this.#pendingCharacters > timelineLimits.characters)
          this.#merge();
        this.#schedule();
      },
      onError: (error, willRetry) => {
        this.#errors.set(path, error);
        this.#loading.delete(path);
        if (!willRetry && this.#errors.size === this.#unsubscribes.length) {
          [this.#timeline, this.#pending, newest] = [new LogTimeline(), [], ''];
        }
        this.#schedule();
      },
    });
  }

  #merge(): void {
    this.#timeline.add(this.#pending);
    [this.#pending, this.#pendingCharacters] = [[], 0];
  }

  #schedule(): void {
    this.#timer ??= window.setTimeout(() => {
      this.#timer = undefined;
      this.#merge();
      const { rows, added, containers } = this.#timeline;
      this.publish({
        rows,
        received: added,
        containers: [...containers.values()],
        failures: [...this.#failures.values()],
        error: this.#errors.values().next().value,
        isLoading: this.#loading.size > 0,
        hasOlder: this.#hasOlder || added > rows.length,
      });
    }, PUBLISH_MS);
  }
}

/** Shares row indexes and views among a gateway's requests, bounds them, and drops them after their last reader. */
import type { Timer } from '../../../runtime/process/clock.js';
import type { ResourceCache } from '../../../runtime/views/resource-cache.js';
import { TooManyRequestsError } from '../../../schemas/errors.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import type { GatewayDependencies } from '../../../gateway/resource-call.js';
import { RowIndex } from './row-index.js';
import { baseQueryOf, RowView, type ViewQuery } from './row-view.js';
import { Slicer } from '../../../runtime/process/slicer.js';

/** Scrolling replaces a window with another one of the same view. */
const VIEW_LINGER_MS = 10_000;
/** An index takes seconds to build, and users return to a table after a look at another screen. */
const INDEX_LINGER_MS = 60_000;
const IDLE_VIEWS_MAX = 32;
/** A view needs 8 to 16 bytes per row. This allows 40 different queries of 150,000 pods, and one user half of that. */
const VIEW_ROWS_MAX = 6_000_000;

interface SharedIndex {
  readonly index: RowIndex;
  readonly views: Map<string, SharedView>;
  readonly releaseCache: () => void;
  linger?: Timer;
}

interface SharedView {
  readonly id: string;
  readonly view: RowView;
  readonly owner: SharedIndex;
  /** The first reader, against whose share the rows count. */
  readonly user: string;
  readonly releaseBase: () => void;
  readers: number;
  linger?: Timer;
}

/** A kind, and the cache that has its objects in that version. */
export interface RowSource {
  readonly definition: KindDefinition;
  readonly cache: ResourceCache;
}

export interface ViewReader {
  readonly user: string;
  readonly onChange: () => void;
  readonly closed: AbortSignal;
}

type Dependencies = Pick<GatewayDependencies, 'caches' | 'clock' | 'turn'>;

export class RowViews {
  readonly slicer: Slicer;
  readonly #indexes = new Set<SharedIndex>();
  /** Oldest first. */
  readonly #idle = new Set<SharedView>();

  constructor(
    private readonly deps: Dependencies,
    private readonly rowsMax = VIEW_ROWS_MAX,
  ) {
    this.slicer = new Slicer(deps.clock, deps.turn);
  }

  /** Returns a view, which is kept until the reader closes. Throws TooManyRequestsError. */
  open(source: RowSource, query: ViewQuery, { user, onChange, closed: signal }: ViewReader): RowView {
    signal.throwIfAborted();
    const owner = this.#indexOf(source);
    const id = JSON.stringify({ ...query, selection: query.selection.id });
    const shared = owner.views.get(id) ?? this.#addView(owner, id, query, user);
    const listener = () => onChange();
    shared.readers++;
    shared.linger?.cancel();
    shared.view.listeners.add(listener);
    this.#idle.delete(shared);
    signal.addEventListener('abort', () => {
      shared.view.listeners.delete(listener);
      if (--shared.readers === 0) this.#retire(shared);
    });
    return shared.view;
  }

  #indexOf({ definition, cache }: RowSource): SharedIndex {
    const known = [...this.#indexes].find(({ index }) => index.definition === definition && index.cache === cache);
    if (known) return known;
    const index = new RowIndex(definition, cache);
    const shared = { index, views: new Map(), releaseCache: this.deps.caches.hold(cache) };
    this.#indexes.add(shared);
    return shared;
  }

  #addView(owner: SharedIndex, id: string, query: ViewQuery, user: string): SharedView {
    const [baseQuery, dropped] = [baseQueryOf(query), new AbortController()];
    const base = baseQuery && this.open(owner.index, baseQuery, { user, onChange: () => {}, closed: dropped.signal });
    const view = new RowView(owner.index, query, this.slicer, base);
    const shared = { id, view, owner, user, releaseBase: () => dropped.abort(), readers: 0 };
    owner.linger?.cancel();
    owner.views.set(id, shared);
    for (const idle of this.#idle) if (this.#isOverLimit(user)) this.#drop(idle);
    if (!this.#isOverLimit(user)) return shared;
    this.#drop(shared);
    throw new TooManyRequestsError('too many large tables are open, please select a namespace or try again later');
  }

  #isOverLimit(user: string): boolean {
    let [all, own] = [0, 0];
    for (const { views } of this.#indexes)
      for (const shared of views.values()) {
        all += shared.view.size;
        if (shared.user === user) own += shared.view.size;
      }
    return all > this.rowsMax || own > this.rowsMax / 2;
  }

  #retire(shared: SharedView): void {
    // An unfinished view is usually a search whose user has typed on. The rows that it has parsed stay in the index.
    if (!shared.view.isBuilt) return this.#drop(shared);
    shared.linger = this.deps.clock.after(VIEW_LINGER_MS, () => this.#drop(shared));
    this.#idle.add(shared);
    if (this.#idle.size > IDLE_VIEWS_MAX) this.#drop(this.#idle.values().next().value!);
  }

  #drop(shared: SharedView): void {
    const { id, view, owner } = shared;
    shared.linger?.cancel();
    view.close();
    this.#idle.delete(shared);
    owner.views.delete(id);
    shared.releaseBase();
    if (owner.views.size > 0) return;
    owner.linger?.cancel();
    owner.linger = this.deps.clock.after(INDEX_LINGER_MS, () => {
      this.#indexes.delete(owner);
      owner.index.close();
      owner.releaseCache();
    });
  }
}

const byGateway = new WeakMap<Dependencies, RowViews>();

export function rowViewsOf(deps: Dependencies): RowViews {
  if (!byGateway.has(deps)) byGateway.set(deps, new RowViews(deps));
  return byGateway.get(deps)!;
}

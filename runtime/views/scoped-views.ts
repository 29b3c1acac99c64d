/**
 * The views that one actor or controller uses. They are released when it stops, because every open view adds to the
 * cost of each change.
 */
import type { LiveViews, ViewHandle } from './live-views.js';
import { type View, Views, type ViewSpec } from './view.js';

export class ScopedViews extends Views {
  readonly #handles = new Map<Promise<View<unknown>>, ViewHandle>();
  #isClosed = false;

  constructor(private readonly views: LiveViews) {
    super();
  }

  of<P>(spec: ViewSpec<P>): Promise<View<P>> {
    const handle = this.views.acquire(spec);
    if (this.#isClosed || this.#handles.has(handle.view)) handle.release();
    else this.#handles.set(handle.view, handle);
    return handle.view as Promise<View<unknown>> as Promise<View<P>>;
  }

  /** Releases all views. Idempotent. A view that unfinished work requests afterwards may be stale. */
  close(): void {
    this.#isClosed = true;
    for (const handle of this.#handles.values()) handle.release();
    this.#handles.clear();
  }
}

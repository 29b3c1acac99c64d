/**
 * The views that one actor or controller uses. They are released when it stops, because every open view adds to the
 * cost of each change.
 */
import type { LiveViews, ViewHandle } from './live-views.js';
import type { Routes } from './pod-routes.js';
import { type View, Views, type ViewSpec } from './view.js';

export class ScopedViews extends Views {
  readonly #handles = new Map<Promise<View<unknown>>, ViewHandle>();
  #isClosed = false;

  /** Without `routes`, views of pods hold all pods. */
  constructor(
    private readonly views: LiveViews,
    private readonly routes?: Routes,
  ) {
    super();
  }

  of<P>(spec: ViewSpec<P>): Promise<View<P>> {
    const handle = this.views.acquire(spec, this.routes);
    if (this.#isClosed || this.#handles.has(handle.view)) handle.release();
    else this.#handles.set(handle.view, handle);
    const view = handle.view as Promise<View<unknown>> as Promise<View<P>>;
    return handle.complete ? Promise.all([view, handle.complete]).then(() => view) : view;
  }

  /** Releases all views. Idempotent. A view that unfinished work requests afterwards may be stale. */
  close(): void {
    this.#isClosed = true;
    for (const handle of this.#handles.values()) handle.release();
    this.#handles.clear();
  }
}

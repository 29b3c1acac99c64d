/**
 * The views that one actor or controller uses. They are released when it stops, because every open view adds to the
 * cost of each change.
 */
import type { LiveViews, ViewHandle } from './live-views.js';
import type { Routes } from './pod-routes.js';
import { type View, Views, type ViewSpec } from './view.js';

export class ScopedViews extends Views {
  /** Handles from `of` are keyed by their view, and handles from `borrow` by themselves. */
  readonly #handles = new Map<Promise<View<unknown>> | ViewHandle, ViewHandle>();
  #isClosed = false;

  /** Without `routes`, views hold all objects. */
  constructor(
    private readonly views: LiveViews,
    private readonly routes?: Routes,
  ) {
    super();
  }

  of<P>(spec: ViewSpec<P>): Promise<View<P>> {
    const handle = this.views.acquire(spec, this.routes);
    if (this.#isClosed || this.#handles.has(handle.view)) handle.release();
    else this.#keep(handle);
    return viewOf(handle);
  }

  override async borrow<P, T>(spec: ViewSpec<P>, use: (view: View<P>) => Promise<T>): Promise<T> {
    const handle = this.views.acquire(spec, this.routes);
    // The requests of a stopped controller never return, so `close` must be able to release this handle too.
    if (this.#isClosed) handle.release();
    else this.#handles.set(handle, handle);
    try {
      return await use(await viewOf(handle));
    } finally {
      handle.markRead();
      if (this.#handles.delete(handle)) handle.release();
    }
  }

  override async borrowNamespace<P, T>(spec: ViewSpec<P>, namespace: string, use: (view: View<P>) => T): Promise<T> {
    const copy = await this.views.copyNamespace(spec, namespace);
    return copy ? use(copy) : super.borrowNamespace(spec, namespace, use);
  }

  /** Also releases the views of deleted types, which would accumulate in a controller that follows all types. */
  #keep(handle: ViewHandle): void {
    for (const [key, old] of this.#handles) if (old.isObsolete() && this.#handles.delete(key)) old.release();
    this.#handles.set(handle.view, handle);
  }

  /** Releases all views. Idempotent. A view that unfinished work requests afterwards may be stale. */
  close(): void {
    this.#isClosed = true;
    for (const handle of this.#handles.values()) handle.release();
    this.#handles.clear();
  }
}

function viewOf<P>(handle: ViewHandle): Promise<View<P>> {
  const view = handle.view as Promise<View<P>>;
  return handle.complete ? Promise.all([view, handle.complete]).then(() => view) : view;
}

/** A view that is opened on first use and is read synchronously afterwards. */
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';

export class LazyView<P> {
  #view: View<P> | undefined;

  constructor(private readonly spec: ViewSpec<P>) {}

  /** Rejects with ServiceUnavailableError if the view cannot be opened. The next call tries again. */
  in<R>(views: Views, ask: (view: View<P>) => R | Promise<R>): R | Promise<R> {
    if (this.#view) return ask(this.#view);
    return views.of(this.spec).then((view) => ask((this.#view = view)));
  }
}

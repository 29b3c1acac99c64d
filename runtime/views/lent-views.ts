/**
 * The views that one actor or controller uses. They are released when it stops, because every open view adds to the
 * cost of each change.
 */
import type { LiveViews, Loan } from './live-views.js';
import { type View, Views, type ViewSpec } from './view.js';

export class LentViews extends Views {
  readonly #loans = new Map<Promise<View<unknown>>, Loan>();
  #isOver = false;

  constructor(private readonly views: LiveViews) {
    super();
  }

  of<P>(spec: ViewSpec<P>): Promise<View<P>> {
    const loan = this.views.lend(spec);
    if (this.#isOver || this.#loans.has(loan.view)) loan.giveBack();
    else this.#loans.set(loan.view, loan);
    return loan.view as Promise<View<unknown>> as Promise<View<P>>;
  }

  /** Releases all views. Idempotent. A view that unfinished work requests afterwards may be stale. */
  end(): void {
    this.#isOver = true;
    for (const loan of this.#loans.values()) loan.giveBack();
    this.#loans.clear();
  }
}

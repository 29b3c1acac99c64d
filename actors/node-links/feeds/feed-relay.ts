/**
 * Relays a feed's changes to individual nodes: those of a site, and those whose bus permissions predate the shared
 * subject. It costs nothing while there are no such nodes.
 */
import type { Bus } from '../../../bus/bus.js';
import { nodeDownSubject } from '../../../bus/subjects.js';
import type { FeedState } from './feed-state.js';

export class FeedRelay {
  readonly #nodes = new Set<string>();
  #unsubscribe: (() => void) | undefined;

  constructor(
    private readonly content: FeedState,
    private readonly bus: Bus,
  ) {}

  /** Idempotent. */
  add(node: string): void {
    this.#nodes.add(node);
    this.#unsubscribe ??= this.content.onDifference((difference) => {
      const feed = { ...difference, feed: this.content.name };
      for (const one of this.#nodes) this.bus.publish(nodeDownSubject(one), { feed });
    });
  }

  /** Idempotent. */
  remove(node: string): void {
    if (!this.#nodes.delete(node) || this.#nodes.size > 0) return;
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
  }
}

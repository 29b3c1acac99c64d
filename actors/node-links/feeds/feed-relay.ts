/** Tells the changes of a feed to single nodes, whose rights on the bus are of a release that had no subject for all. It costs nothing while there are none. */
import type { Bus } from '../../../bus/bus.js';
import { nodeDownSubject } from '../../../bus/subjects.js';
import type { FeedContent } from './feed-content.js';

export class FeedRelay {
  readonly #nodes = new Set<string>();
  #end: (() => void) | undefined;

  constructor(
    private readonly content: FeedContent,
    private readonly bus: Bus,
  ) {}

  /** Repeatable. */
  add(node: string): void {
    this.#nodes.add(node);
    this.#end ??= this.content.onDifference((difference) => {
      const feed = { ...difference, feed: this.content.feed.name };
      for (const one of this.#nodes) this.bus.publish(nodeDownSubject(one), { feed });
    });
  }

  /** Repeatable. */
  remove(node: string): void {
    if (!this.#nodes.delete(node) || this.#nodes.size > 0) return;
    this.#end?.();
    this.#end = undefined;
  }
}

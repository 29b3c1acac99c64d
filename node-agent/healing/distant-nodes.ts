/** Finds the lost nodes of a large group in what their neighbors have told the control plane. */
import type { PeerItem } from '../../schemas/messages/peer-feed.js';
import type { SubscribedFeed } from '../feeds/subscribed-feed.js';

/** One node may be wrong, or have only its own path broken. */
const WITNESSES_MIN = 2;
/** If a larger share of nodes seems lost, the fault is assumed to lie with those who say so. */
export const LOST_SHARE_MAX = 0.55;

export class DistantNodes {
  /** The nodes that each witness has lost, if any. */
  readonly #lostBy = new Map<string, readonly string[]>();

  constructor(private readonly feed: SubscribedFeed<PeerItem>) {
    this.update([...feed.items.keys()]);
  }

  /** Call with the keys that have changed in the feed. */
  update(witnesses: readonly string[]): void {
    for (const witness of witnesses) {
      const lost = this.feed.items.get(witness)?.lost;
      if (lost) this.#lostBy.set(witness, lost);
      else this.#lostBy.delete(witness);
    }
  }

  lostAmong(groupSize: number): string[] {
    const reports = Map.groupBy([...this.#lostBy.values()].flat(), (node) => node);
    const lost = [...reports].flatMap(([node, { length }]) => (length >= WITNESSES_MIN ? node : []));
    return lost.length > LOST_SHARE_MAX * groupSize ? [] : lost;
  }
}

/** Learns the states of a large group's nodes from what their neighbors have told the control plane. */
import type { PeerItem } from '../../schemas/messages/peer-feed.js';
import type { SubscribedFeed } from '../feeds/subscribed-feed.js';

/** One node may be wrong, or have only its own path broken. */
const WITNESSES_MIN = 2;
/** If a larger share of nodes seems lost, the fault is assumed to lie with those who say so. */
export const LOST_SHARE_MAX = 0.55;

type Finding = 'lost' | 'unattended';

export class DistantNodes {
  /** The witnesses that have any finding. */
  readonly #witnesses = new Map<string, PeerItem>();

  constructor(private readonly feed: SubscribedFeed<PeerItem>) {
    this.update([...feed.items.keys()]);
  }

  /** Call with the keys that have changed in the feed. */
  update(witnesses: readonly string[]): void {
    for (const witness of witnesses) {
      const item = this.feed.items.get(witness);
      if (item?.lost || item?.unattended) this.#witnesses.set(witness, item);
      else this.#witnesses.delete(witness);
    }
  }

  lostAmong(groupSize: number): string[] {
    const lost = this.#confirmed('lost');
    return lost.length > LOST_SHARE_MAX * groupSize ? [] : lost;
  }

  /** The nodes without an agent whose pods all answer. */
  get unattended(): string[] {
    return this.#confirmed('unattended');
  }

  #confirmed(finding: Finding): string[] {
    const reports = [...this.#witnesses.values()].flatMap((item) => item[finding] ?? []);
    return [...Map.groupBy(reports, (node) => node)].flatMap(([node, { length }]) =>
      length >= WITNESSES_MIN ? node : [],
    );
  }
}

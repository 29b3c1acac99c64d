/** One view of a feed, with the means to send it to individual nodes. */
import type { Bus } from '../../../bus/bus.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { FeedRelay } from './feed-relay.js';
import { FeedRepair } from './feed-repair.js';
import type { FeedState } from './feed-state.js';

export class FeedDelivery<State extends FeedState = FeedState> {
  readonly #repair: FeedRepair;
  readonly #relay: FeedRelay;

  /** `isBroadcast` is false for a site's view, which only that site's nodes may receive. */
  constructor(
    readonly state: State,
    bus: Bus,
    clock: Clock,
    isBroadcast: boolean,
  ) {
    this.#repair = new FeedRepair(state, bus, clock, isBroadcast);
    this.#relay = new FeedRelay(state, bus);
  }

  /** `isDirect` means that the node needs the differences on its own subject. */
  handleHeartbeat(node: string, position: string, isDirect: boolean): void {
    if (isDirect) this.#relay.add(node);
    else this.#relay.remove(node);
    this.#repair.handleHeartbeat(node, position);
  }

  /** Sends nothing more to the node. Idempotent. */
  forget(node: string): void {
    this.#relay.remove(node);
    this.#repair.forget(node);
  }
}

/**
 * Resends a feed to agents that have missed messages. If many are behind at once, as after a bus outage, one snapshot
 * is broadcast on the shared subject. An agent that is still behind afterwards, for example because it may not
 * subscribe to that subject, gets its own. A process sends only a few per second, however many agents need one.
 */
import type { Bus } from '../../../bus/bus.js';
import { nodeDownSubject, nodesSubject } from '../../../bus/subjects.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { INITIAL_POSITION } from '../../../schemas/messages/node-link-feeds.js';
import type { FeedState } from './feed-state.js';

/** How long stale agents are collected, which also lets in-flight messages arrive. */
const GATHER_MS = 1_000;
/** Maximum number of per-node snapshots in that time. */
const OWN_MAX = 8;
/** Maximum number of positions that one broadcast snapshot replaces. Agents at other positions get their own. */
const POSITIONS_MAX = 256;
/** Bounds `#repairing`. Deleted nodes never report again, so the oldest entries are dropped. */
const HELPED_MAX = 10_000;

export class FeedRepair {
  /** The position that each stale node reported. */
  readonly #behind = new Map<string, string>();
  /** Nodes that a broadcast snapshot was meant for, until they report being up to date. */
  readonly #repairing = new Set<string>();
  #isCollecting = false;

  constructor(
    private readonly content: FeedState,
    private readonly bus: Bus,
    private readonly clock: Clock,
    private readonly mayBroadcast: boolean,
  ) {}

  /** Handles the position that a node reported in its heartbeat. */
  handleHeartbeat(node: string, position: string): void {
    if (this.bus.hasBacklog?.(nodeDownSubject(node))) return; // The snapshot may still be crossing a slow link.
    if (position === INITIAL_POSITION && !this.#isCollecting) {
      // A new agent has nothing in flight, so it is served at once. Others in the same second are collected.
      this.#send(node, position);
      this.#gather();
    } else if (this.content.hasGapAt(position)) {
      this.#behind.set(node, position);
      this.#gather();
    } else this.forget(node);
  }

  /** Cancels any snapshot that is due to the node. */
  forget(node: string): void {
    this.#behind.delete(node);
    this.#repairing.delete(node);
  }

  #gather(): void {
    if (this.#isCollecting) return;
    this.#isCollecting = true;
    this.clock.after(GATHER_MS, () => {
      this.#isCollecting = false;
      this.#repair();
      if (this.#behind.size > 0) this.#gather();
    });
  }

  #repair(): void {
    for (const [node, position] of this.#behind) if (!this.content.hasGapAt(position)) this.#behind.delete(node);
    const fresh = [...this.#behind].filter(([node]) => !this.#repairing.has(node));
    if (this.mayBroadcast && fresh.length > OWN_MAX) this.#repairAll(fresh);
    for (const [node, position] of [...this.#behind].slice(0, OWN_MAX)) {
      this.#behind.delete(node);
      this.#send(node, position);
    }
  }

  #send(node: string, position: string): void {
    for (const feed of this.content.snapshot([position])) this.bus.publish(nodeDownSubject(node), { feed });
  }

  #repairAll(behind: readonly (readonly [node: string, position: string])[]): void {
    const positions = [...new Set(behind.map(([, position]) => position))].slice(0, POSITIONS_MAX);
    for (const page of this.content.snapshot(positions)) this.bus.publish(nodesSubject(this.content.name), page);
    for (const [node] of behind) {
      this.#behind.delete(node);
      this.#repairing.add(node);
    }
    for (const node of this.#repairing) if (this.#repairing.size > HELPED_MAX) this.#repairing.delete(node);
  }
}

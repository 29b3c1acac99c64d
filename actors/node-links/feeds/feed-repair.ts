/**
 * Resends a feed to agents that have missed messages. If many are behind at once, as after a bus outage, one snapshot
 * is broadcast on the shared subject. An agent that is still behind afterwards, for example because it may not
 * subscribe to that subject, gets its own. A process sends only a few per second, however many agents need one.
 */
import type { Bus } from '../../../bus/bus.js';
import { nodeDownSubject, nodesSubject } from '../../../bus/subjects.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { INITIAL_POSITION } from '../../../schemas/messages/node-link-feeds.js';
import type { FeedContent } from './feed-content.js';

/** How long stale agents are collected, which also lets in-flight messages arrive. */
const GATHER_MS = 1_000;
/** Maximum number of per-node snapshots in that time. */
const OWN_MAX = 8;
/** Maximum number of positions that one broadcast snapshot replaces. Agents at other positions get their own. */
const POSITIONS_MAX = 256;
/** Bounds `#helped`. Deleted nodes never report again, so the oldest entries are dropped. */
const HELPED_MAX = 10_000;

export class FeedRepair {
  /** The position that each stale node reported. */
  readonly #behind = new Map<string, string>();
  /** Nodes that a broadcast snapshot was meant for, until they report being up to date. */
  readonly #helped = new Set<string>();
  #isGathering = false;

  constructor(
    private readonly content: FeedContent,
    private readonly bus: Bus,
    private readonly clock: Clock,
  ) {}

  /** Handles the position that a node reported in its heartbeat. */
  heard(node: string, position: string): void {
    if (position === INITIAL_POSITION && !this.#isGathering) {
      // A new agent has nothing in flight, so it is served at once. Others in the same second are collected.
      this.#send(node, position);
      this.#gather();
    } else if (this.content.isMissedBy(position)) {
      this.#behind.set(node, position);
      this.#gather();
    } else {
      this.#behind.delete(node);
      this.#helped.delete(node);
    }
  }

  #gather(): void {
    if (this.#isGathering) return;
    this.#isGathering = true;
    this.clock.after(GATHER_MS, () => {
      this.#isGathering = false;
      this.#repair();
      if (this.#behind.size > 0) this.#gather();
    });
  }

  #repair(): void {
    for (const [node, position] of this.#behind) if (!this.content.isMissedBy(position)) this.#behind.delete(node);
    const fresh = [...this.#behind].filter(([node]) => !this.#helped.has(node));
    if (fresh.length > OWN_MAX) this.#helpAll(fresh);
    for (const [node, position] of [...this.#behind].slice(0, OWN_MAX)) {
      this.#behind.delete(node);
      this.#send(node, position);
    }
  }

  #send(node: string, position: string): void {
    for (const feed of this.content.snapshot([position])) this.bus.publish(nodeDownSubject(node), { feed });
  }

  #helpAll(behind: readonly (readonly [node: string, position: string])[]): void {
    const positions = [...new Set(behind.map(([, position]) => position))].slice(0, POSITIONS_MAX);
    for (const page of this.content.snapshot(positions)) this.bus.publish(nodesSubject(this.content.feed.name), page);
    for (const [node] of behind) {
      this.#behind.delete(node);
      this.#helped.add(node);
    }
    for (const node of this.#helped) if (this.#helped.size > HELPED_MAX) this.#helped.delete(node);
  }
}

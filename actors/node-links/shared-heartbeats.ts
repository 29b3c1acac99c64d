/**
 * Shares heartbeats between hosts. Once a second, each host publishes the nodes that it heard from, so that the host
 * running the node lifecycle controller knows of all of them. Nothing is committed; later messages make up for a lost
 * one.
 */
import type { Bus, Subscription } from '../../bus/bus.js';
import { heartbeatsSubject } from '../../bus/subjects.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { HeartbeatsMessage } from '../../schemas/messages/node-link.js';
import { Heartbeats } from './heartbeats.js';
import { ping } from '../../runtime/reconcile/node-ping.js';

const REPORT_INTERVAL_MS = 1_000;
/** Names have at most 253 bytes, so a message stays below 256 kB. */
const NODES_PER_MESSAGE = 1_000;
const ECHO_MS = 2_000;
/** Pings per node, because a single message may be lost. */
const ASKS = 2;
const PING_MS = 1_000;
const PINGS_AT_ONCE = 1_000;

export class SharedHeartbeats extends Heartbeats {
  readonly #received = new Set<string>();
  readonly #subscriptions: Subscription[] = [];
  #timer: Timer | undefined;

  constructor(
    private readonly bus: Bus,
    private readonly sharedClock: Clock,
  ) {
    super(sharedClock);
  }

  start(): void {
    this.#subscriptions.push(
      this.bus.subscribe(heartbeatsSubject, (message) => {
        for (const node of (message as HeartbeatsMessage).nodes) super.record(node);
      }),
      this.bus.onConnection((isConnected) => isConnected && this.markReconnected()),
    );
    this.#next();
  }

  stop(): void {
    this.#timer?.cancel();
    for (const subscription of this.#subscriptions.splice(0)) subscription.unsubscribe();
  }

  override record(node: string): void {
    super.record(node);
    this.#received.add(node);
  }

  override forget(node: string): void {
    super.forget(node);
    this.#received.delete(node);
  }

  /**
   * Pings the nodes directly. Their node-links may be on a partitioned host while the nodes are reachable from here.
   */
  override async confirmSilent(nodes: readonly string[], pingMs = PING_MS): Promise<ReadonlySet<string>> {
    const silent = new Set<string>();
    if (!(await this.#isBusReachable())) return silent;
    for (let at = 0; at < nodes.length; at += PINGS_AT_ONCE) {
      let left = nodes.slice(at, at + PINGS_AT_ONCE);
      for (let ask = 0; ask < ASKS && left.length > 0; ask++) left = await this.#queryNodes(left, pingMs);
      for (const node of left) silent.add(node);
    }
    // If this host lost its connection in the meantime, the pings prove nothing.
    return (await this.#isBusReachable()) ? silent : new Set();
  }

  /** Pings the nodes and returns those that do not respond. */
  async #queryNodes(nodes: readonly string[], pingMs: number): Promise<string[]> {
    const responds = async (node: string) => {
      const pong = await ping(this.bus, node, pingMs);
      if (pong) this.record(node);
      return pong !== undefined;
    };
    const responses = await Promise.all(nodes.map(responds));
    return nodes.filter((_, i) => !responses[i]);
  }

  async #isBusReachable(): Promise<boolean> {
    try {
      await this.bus.roundTrip(ECHO_MS);
      return true;
    } catch {
      this.markReconnected(); // This host is the unreachable one, so the nodes' grace period restarts.
      return false;
    }
  }

  #next(): void {
    this.#timer = this.sharedClock.after(REPORT_INTERVAL_MS, () => {
      this.#next();
      this.#publish();
    });
  }

  #publish(): void {
    if (this.#received.size === 0 || !this.bus.isConnected()) return;
    const nodes = [...this.#received];
    this.#received.clear();
    for (let at = 0; at < nodes.length; at += NODES_PER_MESSAGE)
      this.bus.publish(heartbeatsSubject, {
        nodes: nodes.slice(at, at + NODES_PER_MESSAGE),
      } satisfies HeartbeatsMessage);
  }
}

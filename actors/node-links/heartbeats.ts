/** A process's record of heartbeats. Node-links write it, and the node lifecycle controller reads it. */
import type { Clock } from '../../runtime/process/clock.js';
import { NodeHeartbeats } from '../../runtime/reconcile/node-heartbeats.js';

export class Heartbeats extends NodeHeartbeats {
  readonly #seen = new Map<string, number>();
  #connectedSinceMs: number;

  constructor(private readonly clock: Clock) {
    super();
    this.#connectedSinceMs = clock.monotonic();
  }

  lastSeen(node: string): number | undefined {
    return this.#seen.get(node);
  }

  isSilentFor(node: string, ms: number): boolean {
    return this.clock.monotonic() - (this.lastSeen(node) ?? Number.NEGATIVE_INFINITY) >= ms;
  }

  get connectedSinceMs(): number {
    return this.#connectedSinceMs;
  }

  record(node: string): void {
    this.#seen.set(node, this.clock.monotonic());
  }

  forget(node: string): void {
    this.#seen.delete(node);
  }

  /** Called when the bus or store is available again, or shards were claimed. Heartbeats may have been missed. */
  markReconnected(): void {
    this.#connectedSinceMs = this.clock.monotonic();
  }
}

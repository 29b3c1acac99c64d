/** Serves the shards of some actor types on this host. Ownership is decided by shard-claims.ts, not here. */
import type { OwnerToken } from '../snapshots/snapshot-store.js';

export interface ShardServer {
  /** The types that it serves. The list can change at run time. */
  readonly types: readonly string[];
  /** Whether the store records the shard counts of its types (resharding.ts). */
  readonly isReshardable?: boolean;

  /**
   * Starts serving newly claimed shards. Resolves once they accept requests, which may be before their state is loaded.
   * Rejects if the store did not reply; the claims are then given up.
   */
  open(type: string, tokens: ReadonlyMap<number, OwnerToken>): Promise<void>;

  /** Stops serving a shard immediately, because it is or may be lost. Idempotent. */
  drop(type: string, slot: number): void;

  /** Stops accepting requests, and resolves when all accepted ones have finished. */
  drain(type: string, slot: number): Promise<void>;
}

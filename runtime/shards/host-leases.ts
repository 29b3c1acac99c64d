/**
 * The port for host leases (docs/concepts/protocol.md, Ownership). Each incarnation of a host has one key, which the
 * host keeps renewing and which expires by the store's clock. Leases provide only liveness; safety depends on the owner
 * tokens.
 */
export interface HostLeases {
  /** Creates the lease of a new incarnation. Rejects if the incarnation was used before. */
  acquire(incarnation: string, ttlMs: number): Promise<void>;

  /** Extends the lease. Returns false if it has expired, which is permanent. Rejects if the store does not reply. */
  renew(incarnation: string, ttlMs: number): Promise<boolean>;

  /** Releases the lease before it expires. Idempotent. */
  release(incarnation: string): Promise<void>;

  /** Returns the incarnations that hold a lease, in no particular order. */
  listLive(): Promise<readonly string[]>;

  /**
   * Records for `forMs` that this host is cut off, by default from the bus; the store is its only way to inform the other hosts.
   * The host repeats the call while that lasts.
   */
  markDisconnected(incarnation: string, forMs: number, from?: CutOffFrom): Promise<void>;

  /**
   * Returns the incarnations recorded as cut off in that way, in no particular order, whether or not they hold a
   * lease.
   */
  listDisconnected(from?: CutOffFrom): Promise<readonly string[]>;
}

/** `hosts`: it reaches the bus, but does not hear every other host. */
export type CutOffFrom = 'bus' | 'hosts';

/**
 * Formats an incarnation as `<host>~<random>`: the host's stable name, by which it is ranked for shards, and a random
 * part that changes with each lease.
 */
export function formatIncarnation(host: string, random: string): string {
  return `${host}~${random}`;
}

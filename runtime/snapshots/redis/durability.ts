/** What must have happened to a write before it is acknowledged. */
export type Durability =
  /** It is in Redis' memory. A machine crash can lose it, as can a Redis crash without an append-only file. */
  | { readonly level: 'memory' }
  /** It is on the primary's disk (`appendfsync always`). */
  | { readonly level: 'fsync' }
  /**
   * It is in the primary's append-only file and on all configured replicas. If they do not confirm it in time, its
   * outcome is unknown.
   */
  | {
      readonly level: 'replicated';
      readonly replicas: number;
      /** How long to wait for the replicas. The default is 2 seconds. */
      readonly confirmMaxMs?: number;
    };

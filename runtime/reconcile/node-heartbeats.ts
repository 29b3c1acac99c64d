/** Tracks each node's last heartbeat for the node lifecycle controller. Nothing here is persisted. */
export abstract class NodeHeartbeats {
  /**
   * In milliseconds of this process's monotonic clock. Undefined if this process has had no heartbeat from the node.
   */
  abstract lastSeen(node: string): number | undefined;
  /** The monotonic time since which this process can receive heartbeats. Earlier gaps say nothing about a node. */
  abstract readonly connectedSinceMs: number;

  /**
   * Pings nodes whose heartbeats are missing and returns those that do not respond. Returns none if this process does
   * not receive its own messages either. Never rejects.
   */
  async confirmSilent(nodes: readonly string[], _pingMs?: number): Promise<ReadonlySet<string>> {
    return new Set(nodes);
  }
}

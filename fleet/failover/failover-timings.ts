/**
 * The failover manager's intervals and timeouts. They depend on each other: a new primary may serve only after the
 * previous primary's address lease has certainly expired.
 */

export const failoverTimings = {
  /** The interval between an owner's heartbeats. */
  beatEveryMs: 250,
  /** The polling interval during and just after an election. */
  hurryMs: 20,
  /**
   * The address lease, in whole seconds as the kernel counts. Three heartbeats can be late before a live owner loses
   * it.
   */
  addressLeaseMs: 1_000,
  /** A lease is renewed only within this time after its etcd write was started. */
  renewWithinMs: 300,
  /** The kernel checks for expired addresses at most once a second. */
  kernelLateMs: 1_050,
  /**
   * An owner whose heartbeat has not changed for this long is about to lose its address. Its successor is elected while
   * the lease runs out.
   */
  suspectMs: 1_000,
  /** The primary steps down if its Redis has not responded for this long. */
  silentMaxMs: 1_500,
  /** The API's virtual IP is released if the local gateway has not responded for this long. */
  apiSilentMaxMs: 3_000,
  /** The same on a draining node, whose gateway has closed its connections: the time for its last packets. */
  apiLeavesMs: 300,
  /**
   * No owner can send heartbeats while etcd is unavailable, so etcd must be back for this long before a silent owner is
   * replaced.
   */
  voterBackMs: 600,
  /** How long an election prefers other nodes to the previous primary, from which replicas would need a full resync. */
  patienceMs: 1_500,
  /** How long the previous primary waits for a second vote, which could show that its disk is outdated. */
  lonePatienceMs: 15_000,
} as const;

/** An owner whose heartbeat has not changed for this long has lost its address. */
export const ownerExpiryMs =
  failoverTimings.renewWithinMs + failoverTimings.addressLeaseMs + failoverTimings.kernelLateMs;

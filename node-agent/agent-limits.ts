/** The agent's intervals and limits. */
export const agentLimits = {
  /** A runtime that takes longer to say how it is counts as down. The kubelet allows as long. */
  runtimeStatusMs: 30_000,
  /** Short enough to detect a silent node within seconds. A heartbeat that changes nothing needs no commit. */
  heartbeatMs: 5_000,
  /**
   * An agent that has missed a broadcast reports that with an early heartbeat, at a random time within this interval,
   * because other agents may have missed it too.
   */
  feedMissedMs: 2_000,
  /** How often the conditions' lastHeartbeatTime is committed when nothing else changes. */
  nodeStatusMs: 300_000,
  /** The same in a site, where a status costs as many bytes as ten heartbeats. Its node link renews the times hourly. */
  siteNodeStatusMs: 86_400_000,
  /** The first delay before reconnecting to the control plane. It doubles up to `reconnectMaxMs`. */
  reconnectMs: 250,
  reconnectMaxMs: 10_000,
  siteReconnectMaxMs: 60_000,
  /** Spreads the agents that a reconnection or a host's restart prompts to resume at the same moment. */
  resumeSoonMs: 1_000,
  askBudgetMs: 10_000,
  /** Status reports per request. At 3 kB each, they stay below the bus's maximum message size. */
  reportsPerAskMax: 256,
  /** Ends a batch of unusually large reports early. */
  reportCharactersPerAskMax: 1_048_576,
  /** The errors in a container's status may quote its expanded command. */
  statusErrorCharactersMax: 2_048,
  /** The control plane refuses a whole batch for one message of twice this length. */
  eventCharactersMax: 16_384,
  eventsPerAskMax: 100,
  eventsWaitingMax: 1_000,
  /** Backoff for image pulls and container restarts, as in the kubelet. */
  backOffMs: 10_000,
  backOffMaxMs: 300_000,
  /** Exponential backoff for volumes and sandboxes that failed to be set up. */
  setupRetryMs: 500,
  setupRetryMaxMs: 122_000,
  /** The minimum time between SIGTERM and SIGKILL, even after a slow preStop hook or for sidecars that stop last. */
  graceSecondsMin: 2,
  /**
   * How long SIGTERM is delayed while a deleted pod may still receive new connections. Capped at half the grace period.
   */
  clientsWaitMaxMs: 10_000,
  clientsPollMs: 50,
  /** Caps the grace period of force-deleted pods. Other pods may already be bound and waiting for their resources. */
  forcedGraceSecondsMax: 30,
  terminationMessageBytesMax: 4_096,
  terminationMessagesBytesMax: 12_288,
  fallbackLogBytesMax: 2_048,
  fallbackLogLinesMax: 80,
  /** For a container's environment, and for its command. Linux starts no process with more than 6 MiB of both. */
  expandedBytesMax: 8 * 1_048_576,
  /** For the variables in a probe's command, which may run every second, and in a container's subPaths. */
  shortExpandedBytesMax: 262_144,
  /** For the files that the agent writes into a pod's volumes. It builds and hashes them at every refresh. */
  volumeContentBytesMax: 64 * 1_048_576,
  /** An env file is read whole. */
  variableFileBytesMax: 1_048_576,
  execProbesMax: 4,
  imagesInStatusMax: 50,
  podsDefault: 110,
  /** Batches CPU share updates for pods that start together. */
  sharesDelayMs: 250,
  /** How often CPU shares are reapplied, because another process may have recreated the machine's cgroups. */
  sharesAgainMs: 60_000,
  /** How often volumes are refreshed, and how long config is cached while a lost notification would go unnoticed. */
  configRefreshMs: 60_000,
} as const;

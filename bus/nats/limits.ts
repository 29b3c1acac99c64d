/** The limits and timeouts of the NATS bus, with their reasons. */
export const natsLimits = {
  /**
   * The smallest `max_payload` that is accepted. Below it, frames, batches and events would all have to be split. The
   * NATS default is 1 MiB.
   */
  payloadBytesMin: 64 * 1024,
  /** The space reserved for the envelope around a chunk or a frame. */
  envelopeBytes: 512,
  /** The largest chunked request or reply. It fits a 3 MiB object with its headers, both merged and as a patch. */
  messageBytesMax: 16 * 1024 * 1024,
  /** Chunks per message. The largest message in the smallest chunks needs about a quarter of this. */
  chunksMax: 1_024,
  assembliesMax: 4_096,
  /** The total size of all partly received messages. */
  assemblyBytesMax: 64 * 1024 * 1024,
  /** Chunks are sent back to back, so a message that is still incomplete after this time has lost one. */
  assemblyMs: 10_000,
  /**
   * The limit on bytes published but not yet confirmed by the server. Above it, requests fail and events are dropped,
   * so that a frozen server cannot exhaust this process's memory.
   */
  backlogBytesMax: 64 * 1024 * 1024,
  /** The backlog at which a flush is sent to measure the server's progress. */
  backlogProbeBytes: 256 * 1024,
  /** Larger messages between an agent and a host are paced. This size occupies a 64 kbit/s link for 2 s. */
  unpacedBytesMax: 16 * 1024,
  /** Requests or replies per message. It is enough to make the overhead per message negligible. */
  batchMax: 256,
  /** Pending requests per process. */
  pendingAsksMax: 100_000,
  connectTimeoutMs: 5_000,
  /** The handshake takes five round trips. This allows 3 s for each, and a few lost packets. */
  agentConnectTimeoutMaxMs: 30_000,
  /** A server that sends nothing during two pings is considered down. Agents use liveness.ts instead. */
  pingIntervalMs: 2_000,
  /** The same if another server can take over. Three intervals are about as long as a failover of the store. */
  failoverPingIntervalMs: 1_000,
  /** How long an agent waits for any response before it pings, and on a fast link for the pong. */
  agentProbeMs: 5_000,
  /** How long an agent waits for the pong on the slowest link. */
  agentSilenceMaxMs: 60_000,
  /** An agent that sends nothing pings after this much silence. NATS itself pings such a client every two minutes. */
  agentIdlePingMs: 180_000,
  /** A round trip to NATS that takes longer indicates a slow or congested link. */
  slowRoundTripMs: 200,
  /** The delay between reconnection attempts. Random jitter adds up to the same amount again. */
  reconnectMs: 100,
  /** Agents back off up to this delay, because there are many of them and their links may be metered. */
  agentReconnectMaxMs: 60_000,
  /**
   * The initial delay before a denied subscription is retried. It doubles each time, because the server logs every
   * denial.
   */
  refusedFirstMs: 4_000,
  refusedMaxMs: 60_000,
  /** How long closing waits for published messages to be flushed. */
  drainMs: 2_000,
  frameBytesMax: 48 * 1024,
  /** The flow-control window: how much a stream's writer may send ahead of its reader. */
  windowBytes: 256 * 1024,
  /**
   * How far a peer may exceed the window, which allows for one frame per concurrent writer. Beyond this, the stream is
   * closed.
   */
  overrunBytesMax: 4 * 1024 * 1024,
  streamOpenMs: 10_000,
  /** A stream is closed if nothing arrives from the peer for three of these intervals, or longer on a slow link. */
  keepAliveMs: 5_000,
  /** The same for a stream that stays idle for long on a metered link. */
  rareKeepAliveMs: 120_000,
  streamsMax: 10_000,
} as const;

/** Limits and intervals of streams to pods. */
export const streamLimits = {
  /** One user's upgraded connections (see `SharedSlots`); further ones get 429. Each may buffer a few hundred kilobytes. */
  sessionsMax: 1_000,
  /** The same for requests to the members of a federation. A GitOps tool watches dozens of types in each. */
  memberSessionsMax: 5_000,
  /** The same for logs, commands and forwarded connections. It leaves some of the bus's 10,000 streams to webhooks. */
  nodeStreamsMax: 3_000,
  /** The input buffered per stream before reading from the client's connection pauses. */
  inputBytesMax: 256 * 1024,
  /** The output buffered for a client's socket before writers wait. */
  outputBytesMax: 256 * 1024,
  /** The limit for one WebSocket message. Most clients send a few dozen kilobytes, but some send a whole file. */
  messageBytesMax: 4 * 1024 * 1024,
  /** How long a client may take to open all its streams, as in the kubelet. */
  streamCreationMs: 30_000,
  /** The ping interval. Pings keep middleboxes from dropping idle connections, and detect dead clients. */
  pingMs: 20_000,
  /** The number of unanswered pings after which a client counts as gone. */
  pingsUnansweredMax: 3,
  /** How long a client may take to close its side after the server has closed. */
  lingerMs: 5_000,
  /** How long a command may work on its input after the client has closed normally. It may be restoring a database. */
  commandDeliveryMs: 3_600_000,
  /** The same for a server behind a forwarded port or a proxy. */
  portDeliveryMs: 300_000,
  /** The connections of one SPDY port-forward, including those that only deliver their remaining input. */
  connectionsMax: 512,
  /**
   * A log response starts with the first byte or after this time. Until then, an error can be sent as an HTTP status.
   */
  logStartMs: 1_000,
  /** The maximum number of ports in a WebSocket port-forward. A channel number is one byte, and each port has two. */
  portsMax: 64,
  /** The largest HTML page that the proxy buffers to rewrite its links. */
  pageBytesMax: 4 * 1024 * 1024,
} as const;

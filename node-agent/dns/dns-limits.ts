/** The limits of a node's DNS server. */
export const dnsLimits = {
  /** The timeout per upstream server. glibc gives up after 5 s, which leaves time for two servers. */
  upstreamMs: 2_000,
  /** A server that did not respond is tried last for this long. */
  upstreamPenaltyMs: 10_000,
  /** A server that causes a forwarding loop is skipped for this long, after which it may have been fixed. */
  loopPenaltyMs: 60_000,
  /** A namespace's distinct queries in flight upstream. Further ones fail immediately, and their clients retry. */
  questionsMax: 1_000,
  /** A namespace's queries that are waiting for a response. Many of them may share one upstream query. */
  queriesMax: 4_000,
  /** How long a query for an alias waits for the first endpoint. musl repeats a query after 2.5 s. */
  holdMs: 2_000,
  holdPollMs: 20,
  /** Further queries are answered at once. */
  heldQueriesMax: 256,
  /** The maximum TTL of cached responses, as in Kubernetes' default CoreDNS configuration. */
  cacheSecondsMax: 30,
  cacheAnswersMax: 4_000,
  cacheBytesMax: 4 * 1024 * 1024,
  /** A further TCP connection replaces one of the client that has the most. */
  connectionsMax: 256,
  /** The timeout for an idle TCP connection. */
  connectionIdleMs: 10_000,
  /** How often the host's resolver settings are reread. They change with its networks. */
  settingsMs: 10_000,
} as const;

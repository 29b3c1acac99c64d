/**
 * Shared limits, timeouts and intervals, grouped by the component that uses them. Each name includes its unit, and each
 * comment explains the value.
 */

/** The per-process caches of resource types. */
export const cache = {
  /**
   * Parsed objects cached in addition to their bytes: enough for a rollout's working set, but few enough not to slow
   * garbage collection (100,000 cause pauses of 250 ms).
   */
  parsedObjectsMax: 2_000,
  /**
   * How many of the parsed objects may be newly created ones that have not been read since. With more, they would
   * survive garbage collections, which costs more than parsing them again.
   */
  parsedCreatedMax: 64,
  /** How long a parsed object is kept at least, if there is room. It spans several heartbeats. */
  parsedAgeMs: 30_000,
  /** Changes held in memory per type for resuming watches. Older changes are read from the store's log. */
  windowChangesMax: 10_000,
  windowBytesMax: 24 * 1024 * 1024,
  /** The total for all types of a process: one busy type's window, and a third more for the others. */
  allWindowsBytesMax: 32 * 1024 * 1024,
  /** As long as a continue token lasts. */
  windowAgeMs: 5 * 60_000,
  /** A cache that clients have read is kept for at least this many changes, so quiet types are never released. */
  unreadChangesMin: 1_000,
  /** How many changes a cache may follow for the cost of one get that reads the store instead. */
  changesPerGet: 4,
} as const;

/** Per-process limits for lists at past revisions, which are reconstructed from the store's log. */
export const pastLists = {
  /**
   * Paginated lists that can continue concurrently after a restart. Beyond this, the oldest list's data is dropped and
   * read again for its next page.
   */
  listsMax: 8,
  /** Total for all lists. A list expires if the changes since its revision exceed this. */
  bytesMax: 80 * 1024 * 1024,
  /** How long a list stays cached after a page request. Clients request the next page sooner than that. */
  cacheTtlMs: 30_000,
  /** Log entries per store read, few enough not to delay other requests. */
  logPageEntries: 500,
} as const;

/** Actor mailboxes. */
export const mailbox = {
  /**
   * Messages queued for one resource actor; further ones get 429. A flood on one object must not exhaust shared memory.
   */
  messagesMax: 256,
  /** Users can fill at most half of a mailbox, so that controllers and agents always get through. */
  userMessagesMax: 128,
  /** In-flight asks per host. */
  hostMessagesMax: 20_000,
  /**
   * In-flight asks from users on a host that is behind; further creates and updates get 429. It is one commit batch, so
   * that an administrator can still scale down the cause.
   */
  behindUserMessagesMax: 128,
} as const;

/** Limits for one transaction or script call. See docs/concepts/protocol.md, Commits. */
export const commit = {
  entriesMax: 128,
  bytesMax: 1024 * 1024,
  /** Batches in flight to the disk: one being flushed and one being written. */
  flushesMax: 2,
  /** The shortest time between the batches of a busy host. Redis spends most of a small batch on its fixed cost. */
  gatherMs: 2,
} as const;

/** Asks: requests to an actor that expect a reply. */
export const ask = {
  /** The default request timeout of Kubernetes. */
  budgetMs: 60_000,
  /**
   * The shortest and the longest timeout of an attempt on a lossy transport (reply-timeout.ts). An ask to a dead host is
   * retried as soon as another host can have taken over its shards.
   */
  firstAttemptMs: 1_000,
  attemptMaxMs: 5_000,
  /**
   * If an address has not replied for this long, the store or the hosts are considered unavailable and the caller gets
   * a 503 with Retry-After. While any host is alive, no shard is unowned for this long.
   */
  unavailableAfterMs: 10_000,
  /** Attempts of a read-modify-write that conflicts. */
  conflictTriesMax: 5,
  /** Attempts of a write without a resourceVersion that others overtake during admission. Its client expects no 409. */
  overtakenTriesMax: 100,
  /** An overtaken write whose turn comes this long after its first failure gets a 429. */
  overtakenWaitMaxMs: 20_000,
  /** After this long, the next overtaken write starts anyway. Half of a webhook's default timeout. */
  overtakenTurnMaxMs: 5_000,
  /** Attempts after generateName collisions, as in Kubernetes. */
  nameTriesMax: 8,
} as const;

/** Limits of admission plugins. */
export const admission = {
  /**
   * How long to wait for the controller to create a new namespace's default service account. Kubernetes waits 1 to 2 s;
   * this value also covers the failure of a host.
   */
  defaultAccountMs: 5_000,
  /**
   * When a namespace gets a stricter Pod Security level, existing pods are checked in order to warn the client. These
   * bound the number of pods and the time, as in Kubernetes.
   */
  checkedPodsMax: 3_000,
  checkPodsTimeoutMs: 1_000,
  /** Pods checked per event loop turn. One pod takes about 0.1 ms, including parsing. */
  checkedPodsPerTurn: 100,
} as const;

/** Charges of writes against resource quotas. */
export const quota = {
  /** A charged write that has not been observed after this long can no longer happen: twice the budget of an ask. */
  chargeMs: 120_000,
  /**
   * Pending charges per quota, held until the quota controller has observed their outcome. Their serialized form stays
   * below the annotation size limit.
   */
  chargesMax: 500,
  /** Charges per message. They share one commit. */
  batchMax: 200,
} as const;

/** Admission webhook calls. */
export const admissionWebhooks = {
  /** The default if the webhook configuration sets no timeout. */
  timeoutSeconds: 10,
  /** Total for all webhooks of one write, as in Kubernetes. Most clients have timed out by then. */
  requestMs: 34_000,
  /** A patch that replaces the largest possible object takes half of this in base64. */
  responseBytesMax: 8 * 1024 * 1024,
} as const;

/** Connections to webhooks. */
export const webhookConnections = {
  /** Service endpoints tried per call. A pod that has just terminated stays listed briefly, but rarely several do. */
  endpointsMax: 3,
  /**
   * Connections are reused because a handshake costs more than a call. The idle timeout is short because a connection
   * through a killed agent still looks healthy for 15 s.
   */
  idleMs: 2_000,
  /** Idle connections per endpoint. Extra connections from a burst are closed. */
  idleMax: 16,
} as const;

/** The Eviction API. */
export const eviction = {
  /** Attempts when the pod or its PodDisruptionBudget changes concurrently. */
  triesMax: 20,
} as const;

/**
 * Limits on YAML alias expansion, which can turn a short document into a huge value. They match those of Kubernetes'
 * YAML library.
 */
export const yaml = {
  /**
   * The alias ratio is not checked while at most `uncheckedAliasedNodes` nodes come from aliases, or while the value
   * has at most `uncheckedNodes` nodes in total.
   */
  uncheckedAliasedNodes: 100,
  uncheckedNodes: 1_000,
  /** The allowed ratio of aliased nodes, which decreases between these two document sizes. */
  nodesSmall: 400_000,
  aliasedShareSmall: 0.99,
  nodesLarge: 4_000_000,
  aliasedShareLarge: 0.1,
} as const;

/** Retry backoff of controllers. The values are those of controller-runtime and client-go. */
export const reconcile = {
  backOffFirstMs: 5,
  backOffMaxMs: 60_000,
} as const;

/** Kubernetes Events. As in client-go's correlator: a burst of 25 per object and source, then one every 5 minutes. */
export const events = {
  /** An Event is deleted this long after its last occurrence, like kube-apiserver's `--event-ttl`. */
  ttlMs: 3_600_000,
  burstPerObject: 25,
  refillMs: 300_000,
  queueMax: 10_000,
  /** Room in a full queue for namespaces with less than one batch waiting. */
  queueReserve: 2_000,
  knownMax: 4_096,
  /** A message can quote a field of any length. This is enough for a probe's output. */
  messageLengthMax: 16_384,
  /** Events are written in the background, so that a rollout's Events don't delay its pods. */
  writtenPerTick: 64,
  tickMs: 50,
  /**
   * After a batch, the writer pauses `pausePerMs` for each millisecond that the batch took, up to `pauseMaxMs`. Events
   * thus get an eighth of a busy cluster's time.
   */
  pausePerMs: 7,
  pauseMaxMs: 5_000,
  /**
   * Attempts to generate an Event name that maps to one of this host's shards. This nearly always succeeds with few
   * hosts, and costs only a microsecond with many.
   */
  nameTriesMax: 16,
} as const;

/** Actors that process messages concurrently: bidders, the auctioneer and node links. */
export const actors = {
  /** In-flight messages per actor; further ones get 429. */
  pendingMax: 4_096,
  /**
   * Exponential restart backoff of a crashing actor: short enough that a single crash goes unnoticed, long enough that
   * a poison message doesn't saturate a core.
   */
  restartFirstMs: 20,
  restartMaxMs: 30_000,
  /** Retry interval for an actor that cannot start because the store is unavailable. */
  startRetryMs: 250,
} as const;

/** The change log of each type. See docs/concepts/protocol.md, Revisions. */
export const log = {
  /**
   * Interval of empty commits. Clients expect that a continue token expires and that the next list has a new revision,
   * even if the type was not written to.
   */
  markerIntervalMs: 5 * 60_000,
} as const;

/** Size limits of requests and objects. They match kube-apiserver's, except for those on values and containers. */
export const api = {
  requestBytesMax: 3 * 1024 * 1024,
  /**
   * Fields and list items at any depth. A body could hold a million, and the work for them would block the thread that
   * all namespaces share. A request may also contain the object's status and managedFields.
   */
  requestValuesMax: 100_000,
  /** As many values of 30 bytes as fit into etcd's limit for an object. */
  objectValuesMax: 50_000,
  /** The items of all of an object's long lists and maps. An apply takes about 30 microseconds for each. */
  longItemsMax: 10_000,
  /** For pods and workloads. A pod is written several times while it starts, and once more for each init container. */
  podValuesMax: 10_000,
  podLongItemsMax: 3_000,
  podContainersMax: 128,
  /** Pod affinity terms and spread constraints. For each, the scheduler scans all pods. */
  podTopologyTermsMax: 128,
  /**
   * Lifetime of a continue token: etcd's compaction interval. It equals the marker interval, so that the next list has
   * a new revision.
   */
  continueMs: log.markerIntervalMs,
  /** Total size of an object's annotation keys and values. */
  annotationsBytesMax: 256 * 1024,
  /** Total size of the values in a ConfigMap or Secret. */
  dataBytesMax: 1024 * 1024,
  /**
   * Maximum nesting depth of untyped values. Code that runs after the decoder also recurses into them, sometimes with
   * less stack available.
   */
  anyDepthMax: 1_000,
  /** kube-apiserver's limit. It bounds the work of one request. */
  jsonPatchOperationsMax: 10_000,
  /**
   * Total size that the copy operations of one JSON patch may add. Without a limit, a patch of a few hundred bytes
   * could allocate gigabytes.
   */
  jsonPatchCopiedCharactersMax: 3 * 1024 * 1024,
} as const;

/** Hosts and their shards. See docs/concepts/protocol.md, Ownership. */
export const hosts = {
  /** Time to detect a dead host. Garbage collection pauses and stalls on a busy machine are shorter. */
  leaseTtlMs: 2_000,
  /** Allows four renewal attempts per lease. */
  renewIntervalMs: 500,
  /**
   * A host whose event loop has stalled for this long is hung rather than busy, and its lease is no longer renewed. One
   * turn of an overloaded host can take several seconds.
   */
  stallMaxMs: 10_000,
  /**
   * Up to this much of a stall does not count if the event loop was waiting for a CPU. Under a small CPU quota, one
   * garbage collection can take over ten seconds.
   */
  cpuWaitMaxMs: 20_000,
  /** A host whose messages wait for longer sheds load. After twice this time, callers start to resend their asks. */
  queueDelayMaxMs: 500,
  /**
   * Interval of lease checks while a host has missed an announcement. It detects a dead host's expired lease a quarter
   * of a second sooner.
   */
  leaseCheckIntervalMs: 100,
  /**
   * After a store outage, or after the store voided all claims, live hosts reclaim their own shards within this time. A
   * host that does not may have failed together with the store's machine.
   */
  reclaimWithinMs: 500,
  /**
   * A host that has not received its own echo over the bus for this long is considered cut off from the bus. Delays on
   * a busy machine are shorter.
   */
  echoMaxMs: 1_000,
  /**
   * Renewals after which a host that is cut off from the bus hands its shards to connected hosts. The delay lets the
   * other hosts find out whether they are cut off too.
   */
  disconnectedRenewals: 4,
  /**
   * How long a departed host stays in the shard ranking. Otherwise the other hosts would take over its shards
   * immediately.
   */
  seenMs: 60_000,
  /** Shards moving to joining hosts at one time, cluster-wide. Few enough that callers hardly notice. */
  movesMax: 64,
} as const;

/** Following the changes that other processes commit to a type. See docs/concepts/protocol.md, Changes. */
export const feed = {
  /**
   * How long a reader waits for a revision to arrive on the bus before it reads the store. Missing revisions are
   * collected during this time, so that one read fetches them all.
   */
  holdMs: 20,
  /**
   * How long to wait for events from other hosts to fill a gap in the revisions. The bus reorders events by less than
   * this, even when hosts are busy.
   */
  gapMs: 150,
  /** Random jitter, so that the readers of a type don't all query the store in the same millisecond. */
  holdJitterMs: 10,
  /** Buffer for events that arrived out of order. Any beyond it are read from the log. */
  heldEntriesMax: 4_096,
  heldBytesMax: 8 * 1024 * 1024,
  logPageEntries: 1_000,
  /** Retry backoff while the store is unavailable. */
  retryFirstMs: 100,
  retryMaxMs: 5_000,
  /** Object bytes per change message: well below the default NATS payload limit of 1 MiB. */
  messageBytesMax: 512 * 1024,
  /** How often the owner of a type's slot 0 checks the type's newest revision. */
  headIntervalMs: 1_000,
  /** Minimum interval between requests to advance a type's revision. */
  bumpRequestIntervalMs: 250,
} as const;

/** Consistent reads. See docs/concepts/protocol.md, Changes. */
export const freshness = {
  /** Concurrent reads of the newest revisions. Requests that arrive meanwhile share the next read. */
  newestReadsMax: 2,
  /** If the store has not replied by then, it is considered unavailable and the read returns 503. */
  storeTimeoutMs: 2_000,
  /** How long a read waits for its cache to catch up before it returns 503. */
  catchUpMs: 5_000,
  /** How long a read waits for its type to be converted to another version: the timeout of a conversion webhook. */
  conversionMs: 30_000,
} as const;

/** Resource usage of nodes and pods, which is measured only on demand. */
export const usage = {
  /** Maximum age of a result. Autoscalers query every 15 s, and each query should get a new measurement. */
  freshMs: 10_000,
  /** Minimum window for averaging CPU usage. The first query after an idle period takes this long. */
  windowMinMs: 1_000,
  /** Older samples are discarded, because averaging over them would hide the current usage. */
  windowMaxMs: 60_000,
  /**
   * Timeout for an agent's reply. Docker takes up to two seconds when the machine's counters can't be read directly.
   */
  agentBudgetMs: 5_000,
  /** Timeout for a node link's reply, which may need two samples from its agent. */
  linkBudgetMs: 12_000,
  /** Nodes queried concurrently for one list. With 5,000 nodes, the list takes a few seconds. */
  concurrentNodesMax: 1_000,
} as const;

/** Authorization. */
export const access = {
  /**
   * Individual permissions (one verb on one resource) in a role that a user writes or binds; the user must hold each
   * one. Kubernetes' largest roles have a few hundred, but a rule's five lists multiply.
   */
  permissionsGrantedMax: 10_000,
} as const;

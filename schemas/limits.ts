/** Every limit, deadline and interval, with its unit in the name and the reason for the number. Grouped by the parts that read them. */

/** Caches of resource types in one process. */
export const cache = {
  /** Parsed forms kept beside the bytes: enough for a rollout's working set, too few to slow the collector (250 ms pauses at 100,000). */
  parsedObjectsMax: 2_000,
  /** How many of them may be new objects that nothing has read since the change was published. More would outlive garbage collections, which costs more than parsing an object again. */
  parsedCreatedMax: 64,
  /** Changes kept in memory per type for watches that resume; older ones come from the store's log. */
  windowChangesMax: 10_000,
  windowBytesMax: 24 * 1024 * 1024,
} as const;

/** Lists at earlier revisions that are made from the store's log, in one process. */
export const pastLists = {
  /** Lists that are continued at the same time after a restart; with more, what was read for the oldest is read again for its next page. */
  listsMax: 8,
  /** Of all of them together. A list since which more has changed has expired. */
  bytesMax: 80 * 1024 * 1024,
  /** Since a page was asked for: a client takes less to ask for the next one. */
  keptMs: 30_000,
  /** Entries of the log in one read of the store, few enough that nobody waits for it. */
  logPageEntries: 500,
} as const;

/** Actors and their mailboxes. */
export const mailbox = {
  /** Messages waiting for one resource actor; more get 429. A flood on one object must not hold the memory of all. */
  messagesMax: 256,
  /** Users fill at most half, so that controllers and agents always get through. */
  userMessagesMax: 128,
  /** Asks under way in one host. */
  hostMessagesMax: 20_000,
} as const;

/** One transaction or script call. docs/protocol.md, Commits. */
export const commit = {
  entriesMax: 128,
  bytesMax: 1024 * 1024,
  /** Batches on their way to the disk at once: one being flushed, one being written. */
  flushesMax: 2,
} as const;

/** Asks. */
export const ask = {
  /** Kubernetes' own default request timeout. */
  budgetMs: 60_000,
  /** How long a first try waits where messages can be lost, and the longest that a later one does: a host that died is asked again as soon as its shards may be served elsewhere. */
  tryFirstMs: 1_000,
  tryMaxMs: 5_000,
  /** After so long without an answer from an address, the store or the hosts are taken to be away, and the caller gets a 503 with Retry-After. No shard is without an owner for so long while a host lives. */
  nobodyMs: 10_000,
  /** How often a conflicting read-change-write is tried again. */
  conflictTriesMax: 5,
  /** generateName collisions, as in Kubernetes. */
  nameTriesMax: 8,
} as const;

/** What admission plug-ins wait for. */
export const admission = {
  /** A new namespace gets its default account from a controller. Kubernetes waits for 1 to 2 s; this also covers a host that died in between. */
  defaultAccountMs: 5_000,
  /** So many pods of a namespace are judged by a stricter level, and so long, before its client is warned of them: as in Kubernetes. */
  judgedPodsMax: 3_000,
  judgedPodsMs: 1_000,
  /** Judged in one turn: a pod takes about 0.1 ms with its parsing. */
  judgedPodsPerTurn: 100,
} as const;

/** What writes take of quotas. */
export const quota = {
  /** A write that was charged and isn't seen after so long doesn't happen any more: twice the budget of an ask. */
  chargeMs: 120_000,
  /** Charges that a quota remembers until its controller has seen what came of them. The text of them all stays below what annotations may have. */
  chargesMax: 500,
  /** Charges in one message: they share a commit. */
  batchMax: 200,
} as const;

/** Calls of admission webhooks. */
export const admissionWebhooks = {
  /** Where the configuration doesn't say it. */
  timeoutSeconds: 10,
  /** All webhooks of one write together, as in Kubernetes: most clients have given up by then. */
  requestMs: 34_000,
  /** A patch that replaces the largest object takes a half of this in base64. */
  answerBytesMax: 8 * 1024 * 1024,
} as const;

/** Connections to webhooks. */
export const webhookConnections = {
  /** A Service's endpoints that one call tries: a pod that has just ended is still listed for a moment, but seldom several are. */
  endpointsMax: 3,
  /** A handshake costs more than a call, so a connection waits for the next one. It waits briefly, since one through an agent that was killed looks good for 15 s. */
  idleMs: 2_000,
  /** So many wait at one endpoint; those of a larger burst are closed. */
  idleMax: 16,
} as const;

/** Evictions through the API. */
export const eviction = {
  /** How often a pod or its disruption budget may change in between. */
  triesMax: 20,
} as const;

/** YAML texts. Aliases let a short one stand for a huge value; these are the bounds of Kubernetes' own library. */
export const yaml = {
  /** So many nodes may come from aliases, whatever their share is, and so may those of a value that has no more nodes in all. */
  aliasedFreely: 100,
  nodesFreely: 1_000,
  /** The share that may come from aliases, which falls between these numbers of nodes. */
  nodesSmall: 400_000,
  aliasedShareSmall: 0.99,
  nodesLarge: 4_000_000,
  aliasedShareLarge: 0.1,
} as const;

/** Controllers' retries: controller-runtime's and client-go's own figures. */
export const reconcile = {
  backOffFirstMs: 5,
  backOffMaxMs: 60_000,
} as const;

/** Kubernetes Events. client-go's correlator: 25 at once per object and source, then one every 5 minutes. */
export const events = {
  burstPerObject: 25,
  refillMs: 300_000,
  queueMax: 10_000,
  knownMax: 4_096,
  /** Written in the background, so that a rollout's Events don't delay its pods. */
  writtenPerTick: 64,
  tickMs: 50,
  /** Pause after a batch for each ms that it took, so that Events get an eighth of a busy cluster's time; and the longest pause. */
  restPerMs: 7,
  restMaxMs: 5_000,
  /** Until an Event's name is one of this host's shards: nearly always found with a few hosts, and a microsecond's work with many. */
  nameTriesMax: 16,
} as const;

/** Interleaving actors (bidders, the auctioneer, node-links). */
export const actors = {
  /** Messages under way in one of them; more get 429. */
  pendingMax: 4_096,
  /** Back-off of a crashing actor, doubling: fast enough to be unnoticed once, slow enough not to burn a core on a poison message. */
  restartFirstMs: 20,
  restartMaxMs: 30_000,
  /** An actor that can't start because the store is away: tried again this soon after it is back, at most. */
  startAgainMs: 250,
} as const;

/** The change log of each type. docs/protocol.md, Revisions. */
export const log = {
  /** Clients expect a continue token to expire and the next list to be at another revision, with no writes to that type. */
  markerIntervalMs: 5 * 60_000,
} as const;

/** What one request and one object may weigh: kube-apiserver's own figures, so that what fits there fits here. */
export const api = {
  requestBytesMax: 3 * 1024 * 1024,
  /** A list may be continued for this long: etcd's compaction interval, and that of markers, so that the next list is at another revision. */
  continueMs: log.markerIntervalMs,
  /** All annotations of an object, keys and values. */
  annotationsBytesMax: 256 * 1024,
  /** All values of a ConfigMap or Secret. */
  dataBytesMax: 1024 * 1024,
  /** The greatest depth of values whose type is open. The code that runs after the decoder walks them too, and some of it has less stack left. */
  anyDepthMax: 1_000,
  /** kube-apiserver's limit. It bounds the work of one request. */
  jsonPatchOperationsMax: 10_000,
  /** What the copy operations of one JSON patch may add: a few hundred bytes could ask for gigabytes otherwise. */
  jsonPatchCopiedCharactersMax: 3 * 1024 * 1024,
} as const;

/** Hosts and their shards. docs/protocol.md, Ownership. */
export const hosts = {
  /** A host that died is noticed after this; a pause of Node's collector or of a busy machine is shorter. */
  leaseTtlMs: 2_000,
  /** Four tries within the lease. */
  renewIntervalMs: 500,
  /** How often the leases are looked at while one belongs to a host that has missed an announcement: a dead one is seen to end a quarter of a second sooner. */
  lookIntervalMs: 100,
  /** After the store was away, or has voided all claims, living hosts are back after so long, each for its own shards. Who isn't may have gone with the machine that had the store. */
  backWithinMs: 500,
  /** A host whose own echo has not come back over the bus for this long counts as deaf: a busy machine takes less. */
  echoMaxMs: 1_000,
  /** Renewals after which a deaf host gives its shards to those that are not: time enough for the others to find that they are deaf as well. */
  deafRenewals: 4,
  /** How long a host that is gone still counts in the ranking; without this the others would take over its shards at once. */
  seenMs: 60_000,
  /** Shards on the move to joining hosts at once, in the whole cluster: few enough that callers hardly notice. */
  movesMax: 64,
} as const;

/** Following a type that other processes commit to. docs/protocol.md, Changes. */
export const feed = {
  /** How long a reader that waits for a revision expects it from the bus before it asks the store. Missing revisions are collected for as long, so that one read gets all of them. */
  holdMs: 20,
  /** How long a hole in the revisions may be filled by events that other hosts have sent: they cross on the bus by less than this, also where the hosts are busy. */
  holeMs: 150,
  /** Added by chance, so that not all readers of a type come to the store in the same millisecond. */
  holdJitterMs: 10,
  /** Events that arrived ahead of their turn; what is beyond is read from the log. */
  heldEntriesMax: 4_096,
  heldBytesMax: 8 * 1024 * 1024,
  logPageEntries: 1_000,
  /** Between tries while the store does not answer. */
  retryFirstMs: 100,
  retryMaxMs: 5_000,
  /** Object bytes in one message of changes: well below the 1 MiB that a NATS server takes by default. */
  messageBytesMax: 512 * 1024,
  /** How often the owner of a type's slot 0 looks for its newest revision. */
  headIntervalMs: 1_000,
  /** At most one wish for a raise per type in this time. */
  raiseWishMs: 250,
} as const;

/** Consistent reads. docs/protocol.md, Changes. */
export const freshness = {
  /** Reads of newest revisions under way at once; what comes meanwhile shares the next one. */
  newestReadsMax: 2,
  /** A store that has not answered by then is not there: 503. */
  storeAnswerMs: 2_000,
  /** How long one read waits for its cache, before it answers 503. */
  catchUpMs: 5_000,
  /** How long a read waits until its type is converted into another version: as long as a webhook may take. */
  conversionMs: 30_000,
} as const;

/** What nodes and pods use, which is measured only while somebody asks. */
export const usage = {
  /** So old may an answer be: autoscalers ask every 15 s, and each look should see something new. */
  freshMs: 10_000,
  /** CPU is averaged over at least this; the first question after a pause is answered after so long. */
  windowMinMs: 1_000,
  /** Of a sample that is older, an average would hide what happens now. It is forgotten. */
  windowMaxMs: 60_000,
  /** For an agent's answer: Docker takes up to two seconds where a machine's counters can't be read. */
  agentBudgetMs: 5_000,
  /** For a node-link's, with two samples of its agent. */
  linkBudgetMs: 12_000,
  /** Nodes that are asked at once for one list: with 5,000 nodes it is there after a few seconds. */
  nodesAtOnceMax: 1_000,
} as const;

/** Who may do what. */
export const access = {
  /** Single rights (one verb on one resource) in a role that somebody writes or binds, each of which he must have himself. Kubernetes' largest roles have a few hundred; lists of five fields multiply. */
  rightsGrantedMax: 10_000,
} as const;

/** What access rules would refuse, in a cluster that doesn't enforce them. */
export const accessReport = {
  /** Different refusals that a process tells apart. With 250 bytes each they fit into one object. */
  rowsMax: 1_000,
  /** Of what a plug-in says. */
  reasonLengthMax: 160,
  /** Plug-ins that are asked beside the writes at the same time: a webhook that hangs keeps no more in memory. */
  rehearsalsMax: 16,
  /** A new row is written after this, with others that come meanwhile. */
  newRowMs: 2_000,
  /** A mere count is: busy clients repeat what they do. */
  recountMs: 60_000,
} as const;

/**
 * Messages between a node agent and its `node-link/<node>` actor in the control plane. The agent opens the connection,
 * sends requests on `up`, and subscribes to `down`. All messages cross the bus, so they are plain JSON data.
 */
import type { AgentRestarts } from './agent-actor.js';
import type { DeletedClaim } from './deleted-volumes.js';
import type { PodClaims, PodOnNode, PreparedClaim } from './prepared-claims.js';
import type { ConfigMap, Node, PersistentVolume, Pod, PodStatus, Secret } from '../meta/object.js';
import type { PodMetricRequest, PodMetricValue, RequestRate, RequestRateRequest } from './custom-metrics.js';
import type { ConfigAnswer, ConfigKind, ConfigRead } from './config-reads.js';
import type { CsiVolumeInfo, NodeDriver } from './csi-volumes.js';
import type { StatusDetails } from '../errors.js';
import type { FeedDifference, FeedSnapshot } from './node-link-feeds.js';
import type { LinkReport } from '../sites/site-report.js';
import type { PodLeaseReply, PodLeaseRequest } from '../sites/pod-lease.js';
import type { SiteUpdate } from '../sites/site-update.js';
import type { IdentityClaim } from './node-identity.js';
import type { NodeQueryOpen } from './node-queries.js';
import type { NodeUsage, UsageSample } from './node-usage.js';
import type { CertificateState, ProjectionSource, TrustAnchors } from './pod-certificates.js';
import type { NodeSink, ShipLogs, ShipLogsReply } from '../log-sinks/log-batch.js';
import type { SpanRecord, TraceParents } from './traces.js';

/** A pod's status as its agent sees it. It is committed with the uid as a precondition. */
export interface PodReport {
  namespace: string;
  name: string;
  uid: string;
  status: PodStatus;
  /** Asks for the UID of the pod's namespace in the outcome. */
  wantsNamespaceUid?: true;
  /** The pod of a stack has data that only this node can pass to its replacement. */
  hasUnclaimedVolumes?: true;
}

export interface NamespaceIdentity {
  uid: string;
  createdMs: number;
}

/** An Event about one of the agent's pods or its node, which the control plane's recorder writes. */
export interface NodeEvent {
  namespace: string;
  involved: { kind: 'Pod' | 'Node'; name: string; uid: string; fieldPath?: string };
  type: 'Normal' | 'Warning';
  reason: string;
  message: string;
}

/** Orders batches of reports. Within one incarnation of the agent, the number increases by one per batch. */
export interface ReportSerial {
  incarnation: string;
  number: number;
}

export type ReportOutcome =
  | { kind: 'ok'; namespaceUid?: string }
  | { kind: 'gone' }
  | { kind: 'refused'; code: number; reason: string; message: string; details?: StatusDetails };

/** Identifies a volume by its name in a pod's spec. */
export interface PodVolume {
  namespace: string;
  pod: { name: string; uid: string };
  volume: string;
}

export interface Heartbeat {
  incarnation: string;
  /** Always sent, because a host of 0.3.0 checks only such heartbeats against the Node's holder (node-identity.ts). */
  isHolder?: true;
  actor: AgentRestarts;
  desiredRevision: number;
  /** The store generation of `desiredRevision`. */
  storeGeneration: number;
  status?: Node['status'];
  /** The positions of the agent's copies of shared feeds, by name. */
  feeds?: Record<string, string>;
  /** Feeds whose subjects the agent may not subscribe to. Their changes are sent to it directly. */
  refusedFeeds?: string[];
  site?: string;
  /** Identifies the positions in this message, for later `keepalive` requests. */
  digest?: string;
  traffic?: TrafficCounts;
}

/** A `NodeTraffic` without its field names, because many heartbeats in a site carry it. */
export type TrafficCounts = readonly [sentBytes: number, receivedBytes: number, seconds: number];

export interface HeartbeatReply extends SiteUpdate {
  /** The agent's desired pods are out of date, and a `down.desired` follows. */
  resend: boolean;
  /**
   * Sent instead of a snapshot. The heartbeat may merely have crossed the latest changes, so the agent resumes its
   * session only if its pods are still below this revision.
   */
  resumeBelow?: number;
  /** The next heartbeat should include `status`. */
  wantStatus?: boolean;
  /** The feeds that this host serves. Absent if the heartbeat names none. */
  feeds?: string[];
  /** The `serial` of the last `configChanged`. If the agent has another, it has missed a notification. */
  configSerial?: number;
  /** The host accepts the heartbeat's digest in `keepalive`. */
  isRemembered?: boolean;
  /** Identifies the reply to `logSinks`. Absent if there are no sinks. */
  logSinks?: string;
}

export interface KeepaliveReply {
  /** Absent if it is the same as the previous one. */
  reply?: HeartbeatReply;
  /** The host does not know the digest, so the agent must send a full heartbeat. */
  wantPositions?: boolean;
}

/** Requests from the agent to its node link. All are safe to repeat. */
export interface NodeUpProtocol {
  /**
   * Called at startup and if `resume` fails. Creates or updates the Node, with the agent's labels and addresses, and
   * returns the desired pods. `format` is the newest format that the agent supports (schemas/release.ts); the agent is
   * rejected if that is too far ahead of the host's. `site`, here and in heartbeats, is the digest of the agent's site
   * settings. Fails with the reason DuplicateMachine if another machine holds the Node. The reply's `version` is the
   * host's; 0.3.0 sends none.
   */
  register(message: {
    node: Node;
    incarnation: string;
    claim: IdentityClaim;
    actor: AgentRestarts;
    format: number;
    site?: string;
  }): Promise<{ desired: DesiredPods; version?: string } & SiteUpdate>;
  /**
   * Continues the session of an agent that has registered before. `podsDigest` covers the agent's desired pods
   * (session-digests.ts), and the reply omits the pods if they are current. If `podDigests` has the
   * digest of each, the reply has a `difference` instead of `desired`.
   * A reply with neither means that the agent must register. Like `register`, it fails with TooManyRequests while the
   * host is busy with other nodes.
   */
  resume(message: {
    incarnation: string;
    storeGeneration: number;
    podsDigest: string;
    podDigests?: string[];
    format: number;
    site?: string;
  }): Promise<
    {
      desired?: Omit<DesiredPods, 'pods'> & { pods?: Pod[] };
      difference?: PodDifference;
      wantStatus?: boolean;
    } & SiteUpdate
  >;
  /** Sent every `heartbeatMs`, or at the site's interval. Causes no commit if `status` is absent or unchanged. */
  heartbeat(message: Heartbeat): Promise<HeartbeatReply>;
  /** Repeats the last heartbeat with this digest, without its status. */
  keepalive(message: { digest: string; traffic?: TrafficCounts }): Promise<KeepaliveReply>;
  /**
   * Reports the node's pod status changes, batched per event loop turn, one batch at a time. Returns one outcome per
   * report, in order. A report that a later batch has superseded is not committed. `storeGeneration` is the newest
   * store generation of pods that the agent has seen. A host that knows only an earlier one cannot confirm a status and
   * fails with ServiceUnavailable.
   */
  report(message: {
    reports: PodReport[];
    serial?: ReportSerial;
    storeGeneration?: number;
  }): Promise<{ outcomes: ReportOutcome[] }>;
  /**
   * Reports that nothing of the pod is left on the machine. Deletes the pod with a grace period of 0 and the uid as a
   * precondition. Idempotent.
   */
  podGone(message: { namespace: string; name: string; uid: string }): Promise<void>;
  events(message: { events: NodeEvent[] }): Promise<void>;
  /** Allowed only for objects that a pod on the node references. Returns undefined if the object does not exist. */
  getConfigMap(message: ConfigRead): Promise<ConfigAnswer<ConfigMap>>;
  getSecret(message: ConfigRead): Promise<ConfigAnswer<Secret>>;
  /** Returns the volume of a claim that the pod mounts, or undefined while the two are not bound to each other. */
  claimedVolume(message: {
    namespace: string;
    claim: string;
    pod: { name: string; uid: string };
  }): Promise<PersistentVolume | undefined>;
  /** Returns the API data that the CSI driver needs for one of the pod's volumes. */
  driverFacts(message: PodVolume): Promise<CsiVolumeInfo>;
  /** Reports that the volume's file system has been expanded. The claim's status is updated with the new size. */
  volumeGrown(message: PodVolume): Promise<void>;
  /** Returns the ResourceClaims to prepare for a pod, or throws ServiceUnavailableError with the reason. */
  resourceClaims(message: PodOnNode): Promise<PodClaims>;
  /** Whether the pod would get a replacement that another ready node has room for. Reserves nothing. */
  canReplacePod(message: PodOnNode): Promise<boolean>;
  /** Whether the Node meets the pod's `nodeSelector` and required node affinity now. */
  matchesNode(message: PodOnNode): Promise<boolean>;
  /** Deletes this node's ResourceSlices of a DRA driver that has gone away. Idempotent. */
  removeSlices(message: { driver: string }): Promise<void>;
  /** Returns undefined if the namespace does not exist, or has no pod on the node. */
  findNamespace(message: { namespace: string }): Promise<NamespaceIdentity | undefined>;
  /** Reports all CSI drivers of the node and their topology labels. Sent whenever either changes. */
  storageDrivers(message: { drivers: NodeDriver[]; topology: Record<string, string> }): Promise<void>;
  /** Returns the handler of the pod's RuntimeClass, or undefined if the class does not exist. */
  runtimeHandler(message: { namespace: string; pod: { name: string; uid: string } }): Promise<string | undefined>;
  /** A token for the pod's service account, bound to the pod. */
  serviceAccountToken(message: {
    namespace: string;
    serviceAccount: string;
    pod: { name: string; uid: string };
    audiences: string[];
    expirationSeconds: number;
  }): Promise<{ token: string; expiresAtMs: number }>;
  /** Returns the certificates of a `clusterTrustBundle` projection, or `unchanged` if they still have `knownVersion`. */
  trustAnchors(
    message: PodVolume & ProjectionSource & { knownVersion?: string | undefined },
  ): Promise<TrustAnchors | 'unchanged'>;
  /** Requests the certificate of a `podCertificate` projection, or polls that request. `stub` is PKCS#10 in base64. */
  podCertificate(message: PodVolume & ProjectionSource & { stub: string }): Promise<CertificateState>;
  /** Under a site's Stop policy, requests permission to run pods for another period. */
  renewPodLease(message: PodLeaseRequest): Promise<PodLeaseReply>;
  /** Returns the IPv4 Service CIDR, such as `10.96.0.0/12`. A new agent requests it before registering. */
  serviceRange(message: Record<string, never>): Promise<string>;
  /** A pod is connecting to the API. Asks a gateway to open a stream with this id, and fails if none does. */
  connectApi(message: { id: string }): Promise<void>;
  /** Like `connectApi`, for a connection to the node's kubelet port. */
  connectKubelet(message: { id: string }): Promise<void>;
  /** Returns the sinks that nodes send to, and the UIDs of all sinks. Called only after a heartbeat reply announces any. */
  logSinks(message: Record<string, never>): Promise<{ digest: string; sinks: NodeSink[]; uids: string[] }>;
  /** Resolves once the sink's engine has answered. */
  shipLogs(message: ShipLogs): Promise<ShipLogsReply>;
  /** Exports the spans of pods that arrived with a trace context. */
  spans(message: { spans: readonly SpanRecord[] }): Promise<void>;
}

/**
 * Sent by a host to any gateway: a client is connecting to the API or the kubelet port, and the node's agent is waiting
 * for a stream with this id.
 */
export interface ApiCall {
  readonly node: string;
  readonly id: string;
}

/**
 * An agent publishes this on its own `up` subject when its requests go unanswered, so that the control plane activates
 * its node link.
 */
export interface NodeHello {
  readonly kind: 'hello';
  readonly node: string;
}

/** The full protocol of `node-link/<node>`: the agent's requests, plus activation and resource usage queries. */
export interface NodeLinkProtocol extends NodeUpProtocol {
  /** Only activates the actor, so that it receives the agent's messages. */
  wake(message: Record<string, never>): Promise<void>;
  /**
   * Returns a measurement that is at most `usage.freshMs` old. The first call after an idle period takes a second.
   * Throws ServiceUnavailableError if the agent does not report usage.
   */
  usage(message: Record<string, never>): Promise<NodeUsage>;
  /** Reports the state of the link for `sites/report`, without contacting the agent. */
  describe(message: Record<string, never>): Promise<LinkReport>;
}

/** Declared by every agent, because a host of 0.3.0 sends `DesiredPods.withheld` only to those that do. */
export const WITHHELD_PODS_FEATURE = 'TroupeWithheldPods';

/**
 * All pods bound to the node, in full, at one revision of pods. The agent ignores messages older than the highest
 * (generation, revision) that it has seen.
 */
export interface DesiredPods {
  storeGeneration: number;
  revision: number;
  pods: Pod[];
  /** The UIDs of further desired pods that could not be sent. The agent keeps what it has of them. */
  withheld?: string[];
  /** The cluster has NetworkPolicies. It travels with the pods, so that none starts because another message was lost. */
  hasPolicies?: true;
  /**
   * The owner token of the sending node link: `<generation>.<epoch>.<incarnation>`. Messages from an earlier owner are
   * ignored.
   */
  token?: string;
}

/** A node's pods, relative to the `podDigests` of one request. It has no `pods`, so it cannot pass for the whole. */
export interface PodDifference extends Omit<DesiredPods, 'pods'> {
  /** The pods that are new to the agent or have changed. */
  added: Pod[];
  /** The indexes of the digests whose pods are gone or have changed. */
  outdated: number[];
  /** The length of the whole list. */
  total: number;
}

/** One-way messages from the node link to the agent. The next heartbeat detects a lost message. */
export interface NodeDownProtocol {
  desired(message: DesiredPods): void;
  /**
   * The changes since revision `after`. An agent at another revision requests the full state with its next heartbeat.
   */
  changed(message: {
    storeGeneration: number;
    after: number;
    revision: number;
    pods: Pod[];
    removed: { namespace: string; name: string; uid: string }[];
    /** As in `DesiredPods`. */
    hasPolicies?: true;
    token?: string;
  }): void;
  /**
   * A ConfigMap or Secret that a pod on the node references has changed, so the agent must fetch it again. `Volumes` is
   * sent without a name to nodes in sites: any earlier reply to `claimedVolume` or `driverFacts` may be out of date.
   */
  configChanged(message: { kind: ConfigKind | 'Volumes'; namespace: string; name: string; serial?: number }): void;
  /**
   * Either a page of a feed's snapshot, because this node missed a change, or a difference in a feed that is sent only
   * to this node.
   */
  feed(message: FeedSnapshot | FeedDifference): void;
  /** The node's site or its settings have changed. Null if the node no longer has a site. */
  site(message: Required<SiteUpdate>['site']): void;
  /** Accompanies `desired` or `changed` if the last change of any of their pods is traced. */
  traceParents(message: TraceParents): void;
}

export interface NodePing {
  /** The sender is the node's link, and has just started. */
  readonly isNewLink?: boolean;
}

/** Requests from hosts to the agent, on the agent's own subject. */
export interface NodeAskProtocol {
  /**
   * Checks that the agent is alive. The reply has the store generation of pods at which the agent has reported all of
   * its running pods to the control plane.
   */
  ping(message: NodePing): NodePong;
  /** Discards the agent's instance. The next one starts after the reply. Fails with a Conflict while one is starting. */
  killActor(message: Record<string, never>): AgentRestarts;
  /** Creates the directory for a claim's volume if it does not exist, and returns its path. */
  makeFolder(message: VolumeDirectory): Promise<string>;
  /** Erases the directory. Without `isPermanent`, it only goes to the trash. Idempotent. */
  removeFolder(message: VolumeDirectory & { readonly isPermanent?: boolean }): Promise<void>;
  /** Moves the directory to the trash. Idempotent. */
  trashFolder(message: DeletedClaim): Promise<void>;
  /** Takes the directory out of the trash if it belonged to this claim, and returns its new path. Idempotent. */
  undeleteFolder(message: DeletedClaim): Promise<string>;
  /** Lists the ResourceClaims that are prepared. The agent then reads again any claims that it was just reading. */
  preparedClaims(message: Record<string, never>): Promise<readonly PreparedClaim[]>;
  /** Returns the cumulative resource usage of the machine and its containers. */
  usage(message: Record<string, never>): Promise<UsageSample>;
  /** Scrapes one metric from each of the pods. */
  podMetric(message: PodMetricRequest): Promise<PodMetricValue[]>;
  /** Returns the ingress proxy's requests per second since the previous such request. */
  requestRate(message: RequestRateRequest): Promise<RequestRate>;
}

/** A volume that is a directory on a node's disk: the volume's name and its claim. */
export interface VolumeDirectory {
  readonly volume: string;
  readonly namespace: string;
  readonly claim: string;
  /** A new directory gets the mode of a Docker volume. */
  readonly isOfStack?: true;
}

export interface NodePong {
  readonly storeGeneration: number;
  readonly revision: number;
}

/** The message that opens a stream to a node. Frames then flow in both directions on `BusStream` channels. */
export type StreamOpen = PodStreamOpen | NodeStreamOpen | NodeQueryOpen;

/**
 * A bidirectional byte stream: to the agent's HTTP server, to a port of the machine, or to a pod that is connecting to
 * the API.
 */
export type NodeStreamOpen = { kind: 'nodeHttp' } | { kind: 'nodePort'; port: number } | { kind: 'api'; id: string };

export type PodStreamOpen =
  | {
      kind: 'exec';
      namespace: string;
      pod: string;
      uid: string;
      container: string;
      command: string[];
      /** The API server has authorized the settings that precede the command: schemas/stacks/exec-settings.ts. */
      allowsSettings?: boolean;
      stdin: boolean;
      stdout: boolean;
      stderr: boolean;
      tty: boolean;
    }
  | {
      kind: 'attach';
      namespace: string;
      pod: string;
      uid: string;
      container: string;
      stdin: boolean;
      stdout: boolean;
      stderr: boolean;
      tty: boolean;
    }
  | { kind: 'portForward'; namespace: string; pod: string; uid: string; port: number }
  | { kind: 'logs'; namespace: string; pod: string; uid: string; container: string; options: LogOptions };

export interface LogOptions {
  follow: boolean;
  previous: boolean;
  timestamps: boolean;
  tailLines?: number;
  limitBytes?: number;
  sinceSeconds?: number;
  sinceTime?: string;
  /** PodLogOptions.stream: `All` (default), `Stdout`, `Stderr`. */
  stream?: 'All' | 'Stdout' | 'Stderr';
}

/**
 * The channels of a BusStream. exec and attach use Kubernetes' numbers; all other streams use `data` in both
 * directions.
 */
export const streamChannel = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, data: 1 } as const;

/**
 * Hosts publish this to each other once a second: the nodes whose heartbeats they received since the previous message.
 */
export interface HeartbeatsMessage {
  readonly nodes: readonly string[];
}

/**
 * What a node's agent and its `node-link/<node>` actor in the control plane send each other. The agent dials out: it asks on `up`, and listens on `down`.
 * Everything here is plain JSON data, since it crosses the bus.
 */
import type { ConfigMap, Node, PersistentVolume, Pod, PodStatus, Secret } from '../meta/object.js';
import type { CsiFacts, NodeDriver } from './csi-volumes.js';
import type { StatusDetails } from '../errors.js';
import type { FeedDifference, FeedSnapshot } from './node-link-feeds.js';
import type { NodeUsage, UsageSample } from './node-usage.js';

/** One pod's status as its agent sees it. Committed with the uid as precondition; what is older than `observed` is refused by the actor as unchanged. */
export interface PodReport {
  namespace: string;
  name: string;
  uid: string;
  status: PodStatus;
}

/** An Event of the agent's (about a pod or its own node), to be written by the control plane's recorder. */
export interface NodeEvent {
  namespace: string;
  involved: { kind: 'Pod' | 'Node'; name: string; uid: string; fieldPath?: string };
  type: 'Normal' | 'Warning';
  reason: string;
  message: string;
}

/** Which batch of reports it is: the number grows by one with each of the agent's life. */
export interface ReportSerial {
  incarnation: string;
  number: number;
}

export type ReportOutcome =
  | { kind: 'ok' }
  | { kind: 'gone' }
  | { kind: 'refused'; code: number; reason: string; message: string; details?: StatusDetails };

/** A volume by its name in a pod's spec. */
export interface PodVolume {
  namespace: string;
  pod: { name: string; uid: string };
  volume: string;
}

/** Asks from agent to node-link. All may be repeated. */
export interface NodeUpProtocol {
  /**
   * At start and after a reconnect: creates or updates the Node object (labels and addresses are the agent's own), answers with the desired pods. `format`: the newest that the agent
   * knows (schemas/release.ts). One that is too far from the host's is refused.
   */
  register(message: { node: Node; incarnation: string; format?: number }): Promise<{ desired: DesiredPods }>;
  /**
   * Every `heartbeatMs`. Costs no commit when `status` is absent or unchanged. `resend`: drift was found, a `down.desired` follows. `wantStatus`: the next one should carry it.
   * `feeds`: the positions of the agent's copies of shared feeds, by name; the answer names those that this host follows. Hosts of releases without feeds answer none.
   * `refusedFeeds`: those that the agent may not hear on their own subjects; their changes are sent to it alone.
   */
  heartbeat(message: {
    incarnation: string;
    desiredRevision: number;
    status?: Node['status'];
    feeds?: Record<string, string>;
    refusedFeeds?: string[];
  }): Promise<{ resend: boolean; wantStatus?: boolean; feeds?: string[] }>;
  /**
   * Batched per turn: all status changes of the node, one batch at a time. One outcome per report, in order; what a later batch has overtaken is not committed.
   * `storeGeneration`: the newest one of pods that the agent has heard of. A host that only knows an earlier one can't confirm a status, and fails with ServiceUnavailable.
   */
  report(message: {
    reports: PodReport[];
    serial?: ReportSerial;
    storeGeneration?: number;
  }): Promise<{ outcomes: ReportOutcome[] }>;
  /** The agent's last act for a pod: nothing of it is left on the machine. Deletes with grace 0 and the uid as precondition. Idempotent. */
  podGone(message: { namespace: string; name: string; uid: string }): Promise<void>;
  events(message: { events: NodeEvent[] }): Promise<void>;
  /** Only objects that a pod of the node mentions; undefined where absent. */
  getConfigMap(message: { namespace: string; name: string }): Promise<ConfigMap | undefined>;
  getSecret(message: { namespace: string; name: string }): Promise<Secret | undefined>;
  /** The volume of a claim that the pod mounts; undefined while they aren't bound to each other. */
  claimedVolume(message: {
    namespace: string;
    claim: string;
    pod: { name: string; uid: string };
  }): Promise<PersistentVolume | undefined>;
  /** What a storage driver must be told of a volume of the pod, which is named as in its spec. */
  driverFacts(message: PodVolume): Promise<CsiFacts>;
  /** The file system of the pod's volume is as large as the volume has become: its claim says so from now on. */
  volumeGrown(message: PodVolume): Promise<void>;
  /** All storage drivers of the node, and where it is by their words, whenever that changes. */
  storageDrivers(message: { drivers: NodeDriver[]; topology: Record<string, string> }): Promise<void>;
  /** The handler of the runtime class that the pod names; undefined if there is no such class. */
  runtimeHandler(message: { namespace: string; pod: { name: string; uid: string } }): Promise<string | undefined>;
  /** A token for the pod's service account, bound to the pod. */
  serviceAccountToken(message: {
    namespace: string;
    serviceAccount: string;
    pod: { name: string; uid: string };
    audiences: string[];
    expirationSeconds: number;
  }): Promise<{ token: string; expiresAtMs: number }>;
  /** The addresses of IPv4 that Services have, such as `10.96.0.0/12`. A new agent asks before it registers. */
  serviceRange(message: Record<string, never>): Promise<string>;
  /** A pod wants the API: some gateway opens a stream of this id. Fails where none does so. */
  connectApi(message: { id: string }): Promise<void>;
}

/** Host → any gateway: an agent has a pod that wants the API, and waits for a stream with this id. */
export interface ApiCall {
  readonly node: string;
  readonly id: string;
}

/** Published by an agent on its own `up` subject when nobody serves it: whoever keeps node-links wakes this node's. */
export interface NodeHello {
  readonly kind: 'hello';
  readonly node: string;
}

/** The whole protocol of `node-link/<node>`: what agents ask, what its keeper asks, and whoever wants to know what the node uses. */
export interface NodeLinkProtocol extends NodeUpProtocol {
  /** Does nothing but be active, so that the node's agent is heard. */
  wake(message: Record<string, never>): Promise<void>;
  /** Measured now or up to `usage.freshMs` ago; the first answer after a pause takes a second. Throws ServiceUnavailableError where the agent doesn't say it. */
  usage(message: Record<string, never>): Promise<NodeUsage>;
}

/** All pods bound to the node, whole, at one revision of pods. The agent ignores anything below the highest (generation, revision) it has seen. */
export interface DesiredPods {
  storeGeneration: number;
  revision: number;
  pods: Pod[];
  /** The owner token of the node-link that says so: `<generation>.<epoch>.<incarnation>`. What an earlier owner says is ignored. */
  token?: string;
}

/** Messages from the node-link to the agent. They are not answered: the next heartbeat finds out if one was lost. */
export interface NodeDownProtocol {
  desired(message: DesiredPods): void;
  /** Changes since `after`; an agent that is not at `after` asks for everything by its next heartbeat. */
  changed(message: {
    storeGeneration: number;
    after: number;
    revision: number;
    pods: Pod[];
    removed: { namespace: string; name: string; uid: string }[];
    token?: string;
  }): void;
  /** A ConfigMap or Secret that a pod of the node mentions has changed: the agent fetches it again. */
  configChanged(message: { kind: 'ConfigMap' | 'Secret'; namespace: string; name: string }): void;
  /** A feed anew, in pages, because this node has missed something of it; or what has changed in one that is told to this node alone. */
  feed(message: FeedSnapshot | FeedDifference): void;
}

/** Asks from hosts to the agent itself, on its own subject. Agents of earlier releases answer only the first. */
export interface NodeAskProtocol {
  /** The agent is there. It has reported everything that it runs to the control plane at the answered store generation of pods. */
  ping(message: Record<string, never>): NodePong;
  /** Makes the folder that is to be a claim's volume, unless it is there, and answers its path. */
  makeFolder(message: VolumeFolder): Promise<string>;
  /** Deletes it with everything in it. Repeatable. */
  removeFolder(message: VolumeFolder): Promise<void>;
  /** What everything on the machine has used until now. */
  usage(message: Record<string, never>): Promise<UsageSample>;
}

/** A folder on a node's disk that is a volume: its name, and whose it is. */
export interface VolumeFolder {
  readonly volume: string;
  readonly namespace: string;
  readonly claim: string;
}

export interface NodePong {
  readonly storeGeneration: number;
  readonly revision: number;
}

/** How a stream to a node begins. Frames follow in both directions on `BusStream` channels. */
export type StreamOpen = PodStreamOpen | NodeStreamOpen;

/** Bytes of a connection, both ways: to the agent's own HTTP side, to a port of the machine, or to a pod that has asked for the API. */
export type NodeStreamOpen = { kind: 'nodeHttp' } | { kind: 'nodePort'; port: number } | { kind: 'api'; id: string };

export type PodStreamOpen =
  | {
      kind: 'exec';
      namespace: string;
      pod: string;
      uid: string;
      container: string;
      command: string[];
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
  /** PodLogOptions.stream of v1.36: `All` (default), `Stdout`, `Stderr`. */
  stream?: 'All' | 'Stdout' | 'Stderr';
}

/** Channels of a BusStream. exec and attach use Kubernetes' numbers; all others use `data` both ways. */
export const streamChannel = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, data: 1 } as const;

/** Host → hosts, once a second: nodes that its node-links heard since the last one. */
export interface HeartbeatsMessage {
  readonly nodes: readonly string[];
}

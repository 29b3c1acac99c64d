/**
 * The messages between a member's agent and its actor at the hub, `member-link/<member>`. A member's Works are a feed
 * (node-link-feeds.ts). Its messages travel as requests, because a Work may be larger than any event.
 */
import type { MemberCapacity } from '../federation/member-capacity.js';
import { createHash } from 'node:crypto';
import type { CallForClusterBids, ClusterAward, ClusterBid } from '../federation/bid.js';
import type { MemberMetrics, MetricsRequest } from '../federation/member-metrics.js';
import type { WorkSpec, WorkStatus } from '../federation/work.js';
import type { ServiceLinkState, ServiceSync, ServiceSyncReply } from './member-services.js';
import type { FeedDifference, FeedName, FeedSnapshot } from './node-link-feeds.js';
import type { UnmanagedObject } from '../federation/unmanaged-object.js';

export const MEMBER_LINK_TYPE = 'member-link';
export const MEMBER_HEARTBEAT_MS = 5_000;
/** A member is unreachable after this long without a heartbeat. The time restarts with its member link. */
export const MEMBER_SILENCE_MS = 30_000;

export const memberLimits = {
  /** What a gateway buffers of one member's messages. A larger message is dropped. */
  incomingBytesMax: 2 * 1_024 * 1_024,
  reportsMax: 64,
  /** A batch of reports ends once it has this size. */
  reportsChars: 256 * 1_024,
  /** A larger status of an object is not reported. */
  statusCharsMax: 32 * 1_024,
  /** Nor is a deeper one. A whole message may be twice as deep. */
  statusDepthMax: 64,
  messageCharsMax: 1_024,
  differingWorksMax: 20,
  unmanagedObjectsMax: 20,
} as const;

/** A Work as its agent receives it. */
export interface WorkItem {
  readonly uid: string;
  readonly generation: number;
  readonly spec: Omit<WorkSpec, 'source'>;
  /** For `runOnce`: the hub has the Job's result, which the agent of a rebuilt member does not remember. */
  readonly hasFinished?: boolean;
  /** For `runOnce`: the UID of the hub's Job. Unlike the Work's, it stays the same when the member rejoins. */
  readonly jobUid?: string | undefined;
  /** The UID of the hub's namespace that is the Work's object, or that holds it. Earlier hubs recorded only the former. */
  readonly namespaceUid?: string | undefined;
  /** Identifies the hub, also across a rotation of its CA. Absent in the Works that earlier hubs wrote. */
  readonly hubUid?: string | undefined;
}

/** Maps a Work's name to its WorkItem as JSON text, which takes less memory than the parsed form. */
export const workFeed: FeedName<string> = { name: 'works' };

export const digestOfWork = (text: string): string =>
  createHash('sha256').update(text).digest().toString('base64url', 0, 12);

/** A point in the history of the hub's Works. */
export interface HubMark {
  /** The UID of the member's ClusterProfile, which differs at another hub and after joining again. */
  readonly hub: string;
  readonly storeGeneration: number;
  readonly revision: number;
}

export interface WorkUpdate {
  readonly mark: HubMark;
  readonly feed: FeedDifference<string> | FeedSnapshot<string>;
}

export interface MemberHeartbeat {
  /** The position of the agent's copy of the feed. Absent until the agent has loaded its saved Works. */
  readonly position?: string | undefined;
  /** The mark of the last change that the agent accepted. */
  readonly accepted?: HubMark | undefined;
  /** The store generation for which the agent has compared its Works with the hub's, and reported their statuses. */
  readonly checkedGeneration?: number | undefined;
  /** Present while the agent rejects the Works of a restored hub: the names of some that differ. */
  readonly differingWorks?: readonly string[] | undefined;
  /** Absent until the agent has searched for them. */
  readonly unmanagedObjects?: readonly UnmanagedObject[] | undefined;
  /** Why the agent cannot use the member's API. */
  readonly apiError?: string | undefined;
  readonly kubernetesVersion?: string | undefined;
  readonly capacity?: MemberCapacity | undefined;
}

export interface MemberHeartbeatReply {
  readonly mark: HubMark;
  /** The position of the feed at `mark`. */
  readonly position: string;
  /** Whether the hub's history contains `accepted`. `overruled` means that it is lost, and an operator accepts that. */
  readonly history: 'known' | 'lost' | 'overruled';
  readonly services?: ServiceLinkState | undefined;
}

export interface WorkReport {
  readonly name: string;
  /** The digest of the item that the status describes. Generations repeat after a restore. */
  readonly digest: string;
  readonly status: WorkStatus;
}

export interface WorkReports {
  /** Identifies the agent's process. Within it, `serial` orders the reports. */
  readonly session: string;
  readonly serial: number;
  readonly reports: readonly WorkReport[];
}

/** Agent → member link. The subject identifies the member. */
export interface MemberUpProtocol {
  heartbeat(message: MemberHeartbeat): Promise<MemberHeartbeatReply>;
  /** Returns the names of the Works whose reports must be sent again. */
  report(message: WorkReports): Promise<{ readonly failed: readonly string[] }>;
  services(message: ServiceSync): Promise<ServiceSyncReply>;
}

/** The hub → agent. Calls for bids bypass the member link, which has no part in them. */
export interface MemberDownProtocol {
  works(message: { readonly updates: readonly WorkUpdate[] }): Promise<void>;
  bid(call: CallForClusterBids): Promise<ClusterBid>;
  award(award: ClusterAward): Promise<void>;
  measure(request: MetricsRequest): Promise<MemberMetrics>;
  /** What the hub has for the member's multi-cluster Services has changed. */
  services(state: ServiceLinkState): Promise<void>;
}

export interface MemberLinkProtocol {
  wake(message: object): Promise<void>;
}

/** Gateway → agent: opens an HTTP/1.1 connection to the member's API, whose requests are made for this user of the hub. */
export interface MemberStreamOpen {
  readonly user: string;
  readonly groups: readonly string[];
}

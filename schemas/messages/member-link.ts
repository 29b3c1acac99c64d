/**
 * The messages between a member's agent and its actor at the hub, `member-link/<member>`. A member's Works are a feed
 * (node-link-feeds.ts) on the member's own subject.
 */
import type { WorkSpec, WorkStatus } from '../federation/work.js';
import type { FeedDifference, FeedName, FeedSnapshot } from './node-link-feeds.js';

export const MEMBER_LINK_TYPE = 'member-link';
export const MEMBER_HEARTBEAT_MS = 5_000;
/** A member is unreachable after this long without a heartbeat. The time restarts with its member link. */
export const MEMBER_SILENCE_MS = 30_000;

/** A Work as its agent receives it, under the Work's name. */
export interface WorkItem {
  readonly uid: string;
  readonly generation: number;
  readonly spec: Omit<WorkSpec, 'source'>;
}

export const workFeed: FeedName<WorkItem> = { name: 'works' };

/** A point in the history of the hub's Works. */
export interface HubMark {
  /** The UID of the member's ClusterProfile, which differs at another hub and after joining again. */
  readonly hub: string;
  readonly storeGeneration: number;
  readonly revision: number;
}

/** Member link → agent, as an event. */
export interface WorkUpdate {
  readonly mark: HubMark;
  readonly feed: FeedDifference<WorkItem> | FeedSnapshot<WorkItem>;
}

export interface MemberFacts {
  /** Why the agent cannot use the member's API. */
  readonly apiError?: string;
  readonly kubernetesVersion?: string;
  /** Present while the agent rejects the Works of a restored hub: the names of some that differ. */
  readonly differingWorks?: readonly string[];
}

export interface MemberHeartbeat {
  /** The position of the agent's copy of the feed. */
  readonly position: string;
  /** The mark of the last change that the agent accepted. */
  readonly accepted?: HubMark;
  /** The store generation for which the agent has compared its Works with the hub's. */
  readonly checkedGeneration?: number;
  readonly facts: MemberFacts;
}

export interface MemberHeartbeatReply {
  readonly mark: HubMark;
  /** The position of the feed at `mark`. */
  readonly position: string;
  /** The hub's history does not contain `accepted`, and no operator has accepted that. */
  readonly isRestored: boolean;
}

export interface WorkReport {
  readonly name: string;
  readonly uid: string;
  readonly status: WorkStatus;
}

/** Agent → member link. The subject identifies the member. */
export interface MemberUpProtocol {
  heartbeat(message: MemberHeartbeat): Promise<MemberHeartbeatReply>;
  /** Idempotent. Returns the names of the Works whose reports must be sent again. */
  report(message: { readonly reports: readonly WorkReport[] }): Promise<{ readonly failed: readonly string[] }>;
  /** Deletes the member's ClusterProfile, which revokes its key. */
  leave(message: object): Promise<void>;
}

export interface MemberLinkProtocol {
  wake(message: object): Promise<void>;
}

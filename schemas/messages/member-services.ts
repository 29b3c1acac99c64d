/**
 * How members exchange their exported Services through the hub. Each side names what it has by a digest, so the
 * exchange is level-based, and repairs itself after any loss.
 */
import type { MemberServices } from '../multicluster/multicluster-service.js';
import type { FeedDifference, FeedName, FeedSnapshot } from './node-link-feeds.js';

/** What one member may know about another. */
export interface PeerItem {
  /** Changes when the name passes to another cluster or key. */
  readonly id: string;
  /** The receiver's namespaces that it may not share with this peer. */
  readonly barred: readonly string[];
  /** The hub has lost contact with the peer. */
  readonly isSilent?: true | undefined;
  /**
   * Only the exports in the receiver's namespaces. Absent if the peer has not reported since the hub's store restarted,
   * which may have been a restore. The receiver then keeps what it has.
   */
  readonly services?: MemberServices | undefined;
}

/** Keyed by the peer's name. A member's item about itself has only `barred`. */
export const peerFeed: FeedName<PeerItem> = { name: 'service-peers' };

/** Determines the contents of a member's feed. The hub keeps it only in memory. */
export interface ServiceScope {
  readonly namespaces: readonly string[];
  /** The peers that the member has saved. */
  readonly known: readonly string[];
  /** An exporting member needs the fingerprints of all gateways. */
  readonly isExporting: boolean;
}

/** What the hub has of one member. It is part of the reply to a heartbeat, once any member has used Services. */
export interface ServiceLinkState {
  /** The digest of the member's record. Empty if there is none, or the member has nothing to publish. */
  readonly record: string;
  /** The digest of the member's scope. Empty if the link has none yet. */
  readonly scope: string;
  readonly position: string;
}

export interface ServiceSync {
  /** The position of the agent's copy of the feed. */
  readonly position: string;
  /** Each is sent only if the hub has another digest. */
  readonly record?: { readonly digest: string; readonly value: MemberServices } | undefined;
  readonly scope?: { readonly digest: string; readonly value: ServiceScope } | undefined;
}

export type PeerUpdate = FeedDifference<PeerItem> | FeedSnapshot<PeerItem>;

export interface ServiceSyncReply extends ServiceLinkState {
  /** The next messages of the feed. The agent asks again until it has reached `position`. */
  readonly updates: readonly PeerUpdate[];
}

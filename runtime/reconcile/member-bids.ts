/** The members of a federation, as its controller sends them calls for bids. */
import type { CallForClusterBids, ClusterAward, ClusterBid } from '../../schemas/federation/bid.js';

export interface MemberBids {
  /** Rejects if the member does not respond within BID_TIMEOUT_MS. The bid is untrusted: the caller validates it. */
  bid(member: string, call: CallForClusterBids): Promise<ClusterBid>;
  /** Best effort. Never throws. */
  award(member: string, award: ClusterAward): void;
}

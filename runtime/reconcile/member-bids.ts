/** The members of a federation, as its controllers request bids and metrics from them. */
import type { CallForClusterBids, ClusterAward, ClusterBid } from '../../schemas/federation/bid.js';
import type { MetricsRequest } from '../../schemas/federation/member-metrics.js';

export interface MemberBids {
  /** Rejects if the member does not respond within BID_TIMEOUT_MS. The bid is untrusted: the caller validates it. */
  bid(member: string, call: CallForClusterBids): Promise<ClusterBid>;
  /** Best effort. Never throws. */
  award(member: string, award: ClusterAward): void;
  /** Rejects if the member does not respond within METRICS_TIMEOUT_MS. The reply is untrusted. */
  measure(member: string, request: MetricsRequest): Promise<unknown>;
}

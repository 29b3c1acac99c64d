/** Sends calls for bids to members, through their links. */
import type { BusDirectory } from '../../runtime/actor/bus-directory.js';
import type { MemberBids } from '../../runtime/reconcile/member-bids.js';
import {
  BID_TIMEOUT_MS,
  type CallForClusterBids,
  type ClusterAward,
  type ClusterBid,
} from '../../schemas/federation/bid.js';
import { MEMBER_LINK_TYPE } from '../../schemas/messages/member-link.js';

interface BidProtocol {
  bid(call: CallForClusterBids): Promise<ClusterBid>;
  award(award: ClusterAward): Promise<void>;
}

export function linkBids(directory: BusDirectory): MemberBids {
  const linkOf = (member: string) => directory.ref<BidProtocol>(MEMBER_LINK_TYPE, member);
  return {
    bid: (member, call) => linkOf(member).bid(call, BID_TIMEOUT_MS),
    award: (member, award) =>
      void linkOf(member)
        .award(award, BID_TIMEOUT_MS)
        .catch(() => {}),
  };
}

/** Sends requests to a member's agent. */
import type { Bus } from '../../bus/bus.js';
import { memberAskSubject } from '../../bus/subjects.js';
import { BID_TIMEOUT_MS, type ClusterBid, METRICS_TIMEOUT_MS } from '../../schemas/federation/bid.js';
import type { MemberDownProtocol } from '../../schemas/messages/member-link.js';
import type { MemberBids } from '../../runtime/reconcile/member-bids.js';

/** Makes one attempt. The reply is untrusted. */
export function askMember<M extends keyof MemberDownProtocol>(
  bus: Bus,
  member: string,
  method: M,
  message: Parameters<MemberDownProtocol[M]>[0],
  budgetMs: number,
): Promise<unknown> {
  const ask = { id: '', address: `member/${member}`, method, message, budgetMs, from: 'system' } as const;
  return bus.ask(memberAskSubject(member), ask);
}

export const memberBidsOn = (bus: Bus): MemberBids => ({
  bid: (member, call) => askMember(bus, member, 'bid', call, BID_TIMEOUT_MS) as Promise<ClusterBid>,
  award: (member, award) => void askMember(bus, member, 'award', award, BID_TIMEOUT_MS).catch(() => {}),
  measure: (member, request) => askMember(bus, member, 'measure', request, METRICS_TIMEOUT_MS),
});

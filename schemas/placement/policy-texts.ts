/** Describes how fair shares, the gang reservation and ScoringPolicies affect a pod. */
import type {
  MatchingPolicy,
  PlacementExplanation,
  ReservationExplanation,
  ShareExplanation,
} from '../messages/placement.js';
import type { NamespaceShare } from '../scheduling/queue-policy.js';

/** The name under which a policy's points appear among a node's scores. */
export const scorePartOf = (policy: string): string => `ScoringPolicy/${policy}`;

export const percentText = (fraction: number): string => `${Number((100 * fraction).toFixed(1))}%`;

function shareText({ dominantResource, dominantShare, weight }: NamespaceShare): string {
  if (dominantResource === undefined) return `nothing in use, weight ${weight}`;
  return `${percentText(dominantShare)} of the cluster's ${dominantResource}, weight ${weight}, weighted ${percentText(dominantShare / weight)}`;
}

function turnText({ rivals, ahead }: ShareExplanation): string {
  if (rivals === 0) return 'no other namespace is waiting';
  return ahead === 0
    ? `first of ${rivals + 1} waiting namespaces`
    : `behind ${ahead} of ${rivals + 1} waiting namespaces`;
}

function reservationText({ isOwn, nodes, secondsLeft }: ReservationExplanation): string {
  const where = nodes === 1 ? '1 node' : `${nodes} nodes`;
  return `capacity on ${where} is reserved for ${isOwn ? "this pod's group" : 'a waiting pod group'}, for up to ${secondsLeft}s more`;
}

const STATES = { active: '', expired: ' (expired, counts as 0)', ignored: ' (ignored: too many policies)' };

const policyText = ({ name, state }: MatchingPolicy): string => `${name}${STATES[state]}`;

/** Returns a label and a text for each of them that applies. */
export function policyFacts(placement: Omit<PlacementExplanation, 'kind'>): [string, string][] {
  const { share, reservation, scoringPolicies, standing } = placement;
  const facts: [string, string | undefined][] = [
    ['Fair share', share && `namespace ${share.namespace}: ${shareText(share)}`],
    ['Turn', share && standing === 'waiting' ? turnText(share) : undefined],
    ['Reservation', reservation && reservationText(reservation)],
    ['Scoring', scoringPolicies?.map(policyText).join(', ')],
  ];
  return facts.filter((fact): fact is [string, string] => Boolean(fact[1]));
}

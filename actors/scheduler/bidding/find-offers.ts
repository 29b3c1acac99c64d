/**
 * Computes a bidder's offers: the best nodes for a number of equivalent pods, where each offer assumes that the
 * previous ones are accepted. Ties are broken at random. The ledger is restored before returning.
 */
import type { CallForBids, Decline, Offer } from '../../../schemas/messages/auction.js';
import type { Random } from '../../../runtime/process/random.js';
import type { FilterFailure } from '../filters/filter-failure.js';
import type { CompiledProfile } from '../profiles/compiled-profile.js';
import type { PodImages } from '../scores/image-locality.js';
import { type Block, DomainBlocks } from '../topology/domain-blocks.js';
import { type LocalRules, localRules } from '../topology/local-rules.js';
import { barredNodeFilter, volumeScorer } from '../volumes/barred-nodes.js';
import type { Ledger, LedgerNode } from './ledger.js';

interface Candidate {
  readonly node: LedgerNode;
  readonly staticScore: number;
  score: number;
  tieBreak: number;
}

/** Outweighs the sum of all plugin scores, so that a pod's nominated node is offered first. */
const NOMINATED_NODE_BONUS = 1e9;

class FailureCounts {
  readonly reasons: Record<string, number> = {};
  nodes = 0;
  unresolvable = 0;

  count(failure: FilterFailure, nodes = 1): void {
    this.nodes += nodes;
    if (failure.unresolvable) this.unresolvable += nodes;
    for (const reason of failure.reasons) this.reasons[reason] = (this.reasons[reason] ?? 0) + nodes;
  }
}

export interface PlacementQuery extends Pick<CallForBids, 'request' | 'count'> {
  readonly rules?: CallForBids['rules'] | undefined;
  readonly policyScores?: CallForBids['policyScores'] | undefined;
  readonly profile: CompiledProfile;
  readonly images?: PodImages | undefined;
  /** Nodes that are nominated for pods of this call. */
  readonly preferred?: ReadonlySet<string> | undefined;
}

export interface PlacementResult {
  readonly offers: Offer[];
  readonly decline?: Decline;
}

/** Returns at most `count` offers. If there are fewer, `decline` gives the reasons. */
export function findOffers(ledger: Ledger, query: PlacementQuery, random: Random): PlacementResult {
  const { request, count, rules } = query;
  const local = rules && localRules(rules);
  const counts = new FailureCounts();
  const blocks = candidatesIn(ledger, query, random, counts, local);
  const offers: Offer[] = [];
  const taken: LedgerNode[] = [];
  while (offers.length < count) {
    const block = blocks.best();
    if (!block) break;
    const { node, score } = block.first;
    offers.push({ node: node.facts.name, score });
    node.use.change(request, 1);
    taken.push(node);
    rescore(block, query, random, counts);
    local?.add(block.domains);
    blocks.handlePlacement(block);
  }
  for (const node of taken) node.use.change(request, -1);
  if (offers.length >= count) return { offers };
  for (const { failure, heap } of blocks.all) if (failure) counts.count(failure, heap.length);
  return { offers, decline: { nodes: counts.nodes, reasons: counts.reasons, hopeless: counts.unresolvable } };
}

function candidatesIn(
  ledger: Ledger,
  { request, profile, images, preferred, rules: demands, policyScores }: PlacementQuery,
  random: Random,
  counts: FailureCounts,
  rules: LocalRules | undefined,
): DomainBlocks<Candidate> {
  const blocks = new DomainBlocks<Candidate>(rules);
  const checkBarred = barredNodeFilter(demands?.barred);
  const scoreVolumes = volumeScorer(demands?.barred);
  const deviceScores = demands?.deviceScores && new Map(demands.deviceScores);
  const policyPoints = policyScores?.map(({ points }) => new Map(points));
  for (const node of ledger.nodes) {
    const { facts, use } = node;
    const failure =
      profile.checkEligibility(facts, request) ?? profile.checkCapacity(facts, use, request) ?? checkBarred(facts.name);
    if (failure) {
      counts.count(failure);
      continue;
    }
    const bonus = preferred?.has(facts.name) ? NOMINATED_NODE_BONUS : 0;
    const ofClaims = (scoreVolumes?.(facts.name) ?? 0) + (deviceScores?.get(facts.name) ?? 0);
    let staticScore = bonus + ofClaims + profile.staticScore(facts, request, images);
    if (policyPoints) for (const points of policyPoints) staticScore += points.get(facts.name) ?? 0;
    blocks.add(facts.labels, {
      node,
      staticScore,
      score: staticScore + profile.resourceScore(facts, use, request),
      tieBreak: random.next(),
    });
  }
  blocks.build();
  return blocks;
}

/** Rescores the block's best node after a pod was added to it, or drops the node if it is now full. */
function rescore(
  block: Block<Candidate>,
  { request, profile }: PlacementQuery,
  random: Random,
  counts: FailureCounts,
): void {
  const { first } = block;
  const { facts, use } = first.node;
  const full = profile.checkCapacity(facts, use, request);
  if (full) {
    counts.count(full);
    block.dropFirst();
    return;
  }
  first.score = first.staticScore + profile.resourceScore(facts, use, request);
  first.tieBreak = random.next();
  block.rerank();
}

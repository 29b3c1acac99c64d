/**
 * Encodes which nodes of a pool cannot use a pod's volumes, and the scores of the others. Only the auctioneer knows the volumes, so it sends this to
 * the bidder with the call.
 */
import type { VolumeVerdicts } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { FilterFailure } from '../filters/filter-failure.js';
import type { VolumeFilter, VolumeScore } from './volume-users.js';

/**
 * Groups the nodes by result and omits the largest group, which keeps the message short: usually all nodes but one, or
 * but one zone, have the same result. Returns undefined if no node is barred or scored.
 */
export function barredNodes(
  nodes: Iterable<string>,
  facts: ReadonlyMap<string, NodeFacts>,
  checkVolumes: VolumeFilter,
  scoreVolumes?: VolumeScore,
): VolumeVerdicts | undefined {
  const groups = new Map<
    string,
    { readonly reasons: readonly string[]; readonly score: number; readonly nodes: string[] }
  >();
  for (const name of nodes) {
    const node = facts.get(name);
    const reasons = node ? checkVolumes(node) : [];
    const score = node && scoreVolumes && reasons.length === 0 ? scoreVolumes(node) : 0;
    const key = `${score} ${reasons.join()}`;
    const group = groups.get(key);
    if (group) group.nodes.push(name);
    else groups.set(key, { reasons, score, nodes: [name] });
  }
  const sorted = [...groups.values()].sort((a, b) => b.nodes.length - a.nodes.length);
  const isScored = sorted.some(({ score }) => score > 0);
  if (!isScored && sorted.every(({ reasons }) => reasons.length === 0)) return undefined;
  const others = sorted.flatMap((group, verdict) =>
    verdict === 0 ? [] : group.nodes.map((node) => [node, verdict] as const),
  );
  return {
    verdicts: sorted.map(({ reasons }) => reasons),
    others,
    ...(isScored && { scores: sorted.map(({ score }) => score) }),
  };
}

/** Decodes the message into a per-node filter for the bidder. */
export function barredNodeFilter(barred: VolumeVerdicts | undefined): (node: string) => FilterFailure | undefined {
  if (!barred) return () => undefined;
  const failures = barred.verdicts.map((reasons): FilterFailure | undefined =>
    reasons.length === 0 ? undefined : { reasons, unresolvable: true },
  );
  const others = new Map(barred.others);
  return (node) => failures[others.get(node) ?? 0];
}

/** Decodes the message into a per-node score for the bidder. */
export function volumeScorer(barred: VolumeVerdicts | undefined): ((node: string) => number) | undefined {
  const scores = barred?.scores;
  if (!scores) return undefined;
  const others = new Map(barred.others);
  return (node) => scores[others.get(node) ?? 0] ?? 0;
}

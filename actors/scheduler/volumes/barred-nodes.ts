/** Which nodes of a pool can't have a pod's volumes: the auctioneer, which knows the volumes, sends this to the bidder, which knows the rest. Pure. */
import type { BarredNodes } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { FilterFailure } from '../filters/filter-failure.js';
import type { VolumeFilter } from './volume-users.js';

/** Short for the usual pools: all nodes but one, or a zone's, say the same. Undefined where no node is barred. */
export function barredNodes(
  nodes: Iterable<string>,
  facts: ReadonlyMap<string, NodeFacts>,
  checkVolumes: VolumeFilter,
): BarredNodes | undefined {
  const groups = new Map<string, { readonly reasons: readonly string[]; readonly nodes: string[] }>();
  for (const name of nodes) {
    const node = facts.get(name);
    const reasons = node ? checkVolumes(node) : [];
    const key = reasons.join();
    const group = groups.get(key);
    if (group) group.nodes.push(name);
    else groups.set(key, { reasons, nodes: [name] });
  }
  const sorted = [...groups.values()].sort((a, b) => b.nodes.length - a.nodes.length);
  if (sorted.every(({ reasons }) => reasons.length === 0)) return undefined;
  const others = sorted.flatMap((group, verdict) =>
    verdict === 0 ? [] : group.nodes.map((node) => [node, verdict] as const),
  );
  return { verdicts: sorted.map(({ reasons }) => reasons), others };
}

/** What the bidder asks for each of its nodes. */
export function barredNodeFilter(barred: BarredNodes | undefined): (node: string) => FilterFailure | undefined {
  if (!barred) return () => undefined;
  const failures = barred.verdicts.map((reasons): FilterFailure | undefined =>
    reasons.length === 0 ? undefined : { reasons, unresolvable: true },
  );
  const others = new Map(barred.others);
  return (node) => failures[others.get(node) ?? 0];
}

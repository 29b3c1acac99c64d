/**
 * Chooses the nodes to reserve for a gang: for each missing member, the node that is closest to having room for it.
 * Only resources and host ports are assumed to become free. All other filters must pass now.
 */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { BoundPod, UnboundPod } from '../facts/scheduling-views.js';
import type { NodeUse } from '../filters/filter-failure.js';
import { compiledProfile } from '../profiles/compiled-profile.js';
import { sizeOf } from '../queue/pending-pods.js';
import { DomainBlocks } from '../topology/domain-blocks.js';
import { checkStorageAndDevices } from '../topology/live-rules.js';
import type { PolicyDependencies } from './lazy-policies.js';
import { amountsOf } from './namespace-shares.js';
import type { NodeOccupancy } from './node-occupancy.js';

/** A node on which a pod that never finishes is in the way is the last choice. */
const LASTING_PENALTY = 100;
/** Makes the distance outweigh the points for preferred affinity and spread. */
const SCORE_SCALE = 1e9;

export interface Gang {
  /** The members that are not bound. */
  readonly members: readonly UnboundPod[];
  readonly running: readonly BoundPod[];
  readonly missing: number;
}

export interface Slot {
  readonly uid: string;
  readonly node: string;
  readonly request: PodRequest;
  /** Whether the node has room for the member now. */
  readonly isFree: boolean;
}

export const areFree = (slots: readonly Slot[]): boolean => slots.every(({ isFree }) => isFree);

interface Candidate {
  readonly facts: NodeFacts;
  readonly tieBreak: number;
  score: number;
}

/** The sum over all resources of the fraction of the request that the node lacks. */
function shortfallOf(node: NodeFacts, use: NodeUse, request: PodRequest): number {
  const used = new Map([...use.others, ...amountsOf({ ...use, others: {} }, use.pods)]);
  const allocatable = new Map(amountsOf(node, node.pods));
  let shortfall = 0;
  for (const [resource, amount] of amountsOf(request)) {
    const free = Math.max((allocatable.get(resource) ?? 0) - (used.get(resource) ?? 0), 0);
    if (amount > free) shortfall += 1 - free / amount;
  }
  return shortfall;
}

export class ReservationPlanner {
  /** The number of nodes that the last plan evaluated. */
  work = 0;

  constructor(
    private readonly deps: Pick<PolicyDependencies, 'cluster' | 'configuration'>,
    private readonly occupancy: NodeOccupancy,
  ) {}

  /** Returns undefined if the gang would not fit even after all other pods had left. Ties go to the `former` slots. */
  plan({ members, running, missing }: Gang, former: readonly Slot[] = []): readonly Slot[] | undefined {
    const { cluster } = this.deps;
    const kept = new Set(former.map(({ node }) => node));
    const largestFirst = members.toSorted((a, b) => sizeOf(b) - sizeOf(a));
    const slots: Slot[] = [];
    this.work = 0;
    for (const pod of running) this.#stay(pod, 1);
    try {
      for (const equal of Map.groupBy(largestFirst, ({ request }) => request.class).values())
        for (const equivalent of cluster.groupEquivalent(equal))
          if (slots.length < missing) this.#place(equivalent.slice(0, missing - slots.length), kept, slots);
      return slots.length === missing ? slots : undefined;
    } finally {
      for (const pod of [...running, ...slots]) this.#stay(pod, -1);
      for (const slot of slots) cluster.release(slot);
    }
  }

  #stay({ node, request }: Pick<Slot, 'node' | 'request'>, by: 1 | -1): void {
    this.occupancy.count({ node, request, isPermanent: true }, by);
  }

  /** Adds to `slots`, and counts each as a placed pod, so that the members' rules apply to each other. */
  #place(pods: readonly UnboundPod[], kept: ReadonlySet<string>, slots: Slot[]): void {
    const { cluster, configuration } = this.deps;
    const { all, lasting, permanent } = this.occupancy;
    const first = cluster.devices?.delegate(pods[0]!) ?? pods[0]!;
    const { request } = first;
    const settings = configuration.profiles.get(request.profile)!;
    const [profile, rules] = [compiledProfile(settings), cluster.rulesFor(first, settings)];
    if (cluster.volumes.preFilter(first, settings) || rules?.devices?.rejection) return;
    const scoreOf = (node: NodeFacts): number | undefined => {
      if (!profile.checkCapacity(node, all.of(node.name), request)) return 0;
      if (profile.checkCapacity(node, permanent.of(node.name), request)) return undefined;
      const penalty = profile.checkCapacity(node, lasting.of(node.name), request) ? LASTING_PENALTY : 0;
      return -SCORE_SCALE * (1 + penalty + shortfallOf(node, all.of(node.name), request));
    };
    const blocks = new DomainBlocks<Candidate>(rules);
    this.work += cluster.locations.nodes.size;
    for (const facts of cluster.locations.nodes.values()) {
      const score = profile.checkEligibility(facts, request) ? undefined : scoreOf(facts);
      if (score === undefined || (rules && checkStorageAndDevices(rules, facts).length > 0)) continue;
      blocks.add(facts.labels, { facts, score, tieBreak: kept.has(facts.name) ? 1 : 0 });
    }
    blocks.build();
    const slim = { ...request, class: '' }; // The class is long, and a call carries a request for each slot.
    for (const pod of pods) {
      const block = blocks.best();
      if (!block) return;
      const { facts, score } = block.first;
      const slot = { uid: pod.uid, node: facts.name, request: slim, isFree: score === 0 };
      slots.push(slot);
      this.#stay(slot, 1);
      cluster.award(pod, facts.name);
      const next = scoreOf(facts);
      if (next === undefined) block.dropFirst();
      else {
        block.first.score = next;
        block.rerank();
      }
      blocks.handlePlacement(block);
    }
  }
}

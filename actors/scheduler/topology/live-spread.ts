/** Builds the PodTopologySpread rules from `PodLocations`: filters for hard constraints and scores for soft ones. */
import { hash } from 'node:crypto';
import type { SpreadConstraint } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { matchesSelector } from '../../../schemas/meta/label-selector.js';
import { checkRequiredNodeAffinity } from '../filters/node-affinity.js';
import { checkTaints } from '../filters/taint-toleration.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { SpreadTally } from './domain-tally.js';
import type { LivePoints } from './live-affinity.js';
import type { PodLocations } from './pod-locations.js';
import type { IncomingPod, Keys, Skew } from './topology-rules.js';

export interface LiveSkew extends Skew {
  readonly tally: SpreadTally;
  readonly minDomains: number;
}

const NAME = 'PodTopologySpread';

const ID_LENGTH_MAX = 1_024;

/** A long text is replaced by its digest, because each constraint's tally keeps a copy. */
function idOf(values: readonly unknown[]): string {
  const text = JSON.stringify(values);
  return text.length > ID_LENGTH_MAX ? hash('sha256', text) : text;
}

interface Counting {
  readonly constraint: SpreadConstraint;
  readonly tally: SpreadTally;
  readonly self: 0 | 1;
}

/**
 * Builds a tally per constraint. Excludes nodes that lack a topology key or fail the node affinity or taints policy.
 */
function buildTallies(locations: PodLocations, pod: IncomingPod, constraints: readonly SpreadConstraint[]): Counting[] {
  if (constraints.length === 0) return [];
  const { request } = pod;
  const identity = (request.spread && request.self) ?? pod.identity;
  const keys = constraints.map(({ topologyKey }) => topologyKey);
  const [ofKeys, ofAffinity, ofTaints] = [
    keys,
    [request.nodeSelector, request.requiredTerms],
    [request.tolerations],
  ].map(idOf);
  return constraints.map((constraint) => {
    const { topologyKey, labelSelector, honorsAffinity, honorsTaints } = constraint;
    const counts = (node: NodeFacts): boolean =>
      keys.every((key) => node.labels[key] !== undefined) &&
      !(honorsAffinity && checkRequiredNodeAffinity(node, request)) &&
      !(honorsTaints && checkTaints(node, request));
    const which = `${ofKeys} ${honorsAffinity && ofAffinity} ${honorsTaints && ofTaints}`;
    const selection = { namespaces: [identity.namespace], ...(labelSelector ? { labelSelector } : {}) };
    const tally = locations.selected([selection], true).spread(topologyKey, which, counts);
    return { constraint, tally, self: matchesSelector(labelSelector, identity.labels) ? 1 : 0 };
  });
}

function liveSkew({ constraint, tally, self }: Counting, keys: Keys): LiveSkew {
  const { topologyKey, maxSkew, minDomains } = constraint;
  return {
    key: keys.index(topologyKey),
    tally,
    maxSkew,
    minDomains,
    self,
    of: (domain) => tally.of(domain),
    min: () => (tally.domains.size < minDomains ? 0 : tally.min()),
  };
}

/**
 * Kubernetes' score, 100 × (max + min − pods) / max, where pods are weighted by the logarithm of the number of domains.
 * The scale is fixed at the start of the call. Later awards extrapolate along it, even below 0.
 */
function spreadPoints(all: readonly Counting[], weight: number, keys: Keys): LivePoints[] {
  const logs = all.map(({ tally }) => Math.log(tally.domains.size + 2));
  const total = (pods: (counting: Counting) => number) =>
    all.reduce((sum, entry, i) => sum + logs[i]! * pods(entry) + entry.constraint.maxSkew - 1, 0);
  const min = total(({ tally }) => (tally.domains.size > 0 ? tally.min() : 0));
  const offset = total(() => 0);
  const max = Math.max(
    total(({ tally }) => tally.max()),
    total(({ self }) => self),
    1,
  );
  const base = (weight * 100 * (max + min - offset)) / max / all.length;
  return all.map(({ constraint, tally, self }, i) => {
    const slope = (-weight * 100 * logs[i]!) / max;
    return {
      key: keys.index(constraint.topologyKey),
      isSpread: true,
      of: (domain) => base + slope * tally.of(domain),
      otherwise: base,
      step: self * slope,
    };
  });
}

export function liveSpread(
  locations: PodLocations,
  pod: IncomingPod,
  { filters, scores }: SchedulerProfile,
  keys: Keys,
): { skews: LiveSkew[]; points: LivePoints[] } {
  const spread = pod.request.spread ?? pod.defaultSpread;
  if (!spread) return { skews: [], points: [] };
  const weight = scores[NAME] ?? 0;
  const hard = filters.includes(NAME) ? spread.filter(({ isHard }) => isHard) : [];
  const soft = weight > 0 ? spread.filter(({ isHard }) => !isHard) : [];
  return {
    skews: buildTallies(locations, pod, hard).map((entry) => liveSkew(entry, keys)),
    points: soft.length > 0 ? spreadPoints(buildTallies(locations, pod, soft), weight, keys) : [],
  };
}

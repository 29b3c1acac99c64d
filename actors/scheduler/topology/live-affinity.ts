/**
 * Builds the InterPodAffinity rules from `PodLocations`: filters for the required terms of the incoming and the
 * existing pods, and scores.
 */
import type { PodIdentity, PodTerm } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import type { DomainTally } from './domain-tally.js';
import type { TrackedTerm, PodLocations } from './pod-locations.js';
import type { IncomingPod, DomainCounts, Keys, Points } from './topology-rules.js';

export interface LiveCount extends DomainCounts {
  readonly tally: DomainTally;
  readonly countsItself: boolean;
}

export interface LivePoints extends Points {
  readonly otherwise: number;
  /** How much each placed pod of the call changes its domain's score. */
  readonly step: number;
}

export interface LiveAffinity {
  readonly affinity: readonly LiveCount[];
  readonly antiAffinity: readonly LiveCount[];
  readonly existing: readonly LiveCount[];
  readonly points: readonly LivePoints[];
  isFirst(): boolean;
}

const NAME = 'InterPodAffinity';
const NONE: LiveAffinity = { affinity: [], antiAffinity: [], existing: [], points: [], isFirst: () => false };

const count = (tally: DomainTally, countsItself: boolean, keys: Keys): LiveCount => ({
  key: keys.index(tally.key),
  tally,
  countsItself,
  of: (domain) => tally.of(domain),
});

/** Builds the counts for required affinity. A pod counts only if it matches all terms. */
function requiredCounts(
  locations: PodLocations,
  terms: readonly PodTerm[],
  self: PodIdentity,
  keys: Keys,
): LiveCount[] {
  if (terms.length === 0) return [];
  const pods = locations.selected(terms, false);
  const matchesSelf = locations.matchesAll(terms, self);
  return terms.map(({ topologyKey }) => count(pods.perDomain(topologyKey), matchesSelf, keys));
}

/** Matching pods per domain, and the score that each of them contributes to its domain. */
interface WeightedTally {
  readonly tally: DomainTally;
  readonly weight: number;
  readonly countsItself: boolean;
}

function ownPreferences(locations: PodLocations, { request, identity }: IncomingPod): WeightedTally[] {
  const { podAffinity, podAntiAffinity } = request;
  const self = request.self ?? identity;
  const weighted = (term: PodTerm, weight: number): WeightedTally => ({
    tally: locations.selected([term], false).perDomain(term.topologyKey),
    weight,
    countsItself: locations.matchesAll([term], self),
  });
  return [
    ...(podAffinity?.preferred ?? []).map(({ weight, term }) => weighted(term, weight)),
    ...(podAntiAffinity?.preferred ?? []).map(({ weight, term }) => weighted(term, -weight)),
  ];
}

function pointsPerKey(
  locations: PodLocations,
  tallies: readonly WeightedTally[],
  weight: number,
  keys: Keys,
): LivePoints[] {
  const perKey = Map.groupBy(tallies, ({ tally }) => tally.key);
  const of = (group: readonly WeightedTally[], domain: string) =>
    group.reduce((sum, { tally, weight: each }) => sum + each * tally.of(domain), 0);
  const step = (group: readonly WeightedTally[]) =>
    group.reduce((sum, { countsItself, weight: each }) => sum + (countsItself ? each : 0), 0);
  // Kubernetes normalizes between the lowest and highest score of the feasible nodes. Here the range covers all nodes
  // and is computed per topology key.
  let range = 0;
  for (const [key, group] of perKey) {
    const domains = new Set(group.flatMap(({ tally }) => [...tally.domains.keys()]));
    const values = [...domains].map((domain) => of(group, domain));
    if (!locations.coversAllNodes(key, domains.size)) values.push(0);
    let [min, max] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
    for (const value of values) {
      min = Math.min(min, value);
      max = Math.max(max, value);
    }
    range += Math.max(max - min, Math.abs(step(group)));
  }
  if (range === 0) return [];
  const slope = (weight * 100) / range;
  return [...perKey].map(([key, group]) => ({
    key: keys.index(key),
    isSpread: false,
    of: (domain) => slope * of(group, domain),
    otherwise: 0,
    step: slope * step(group),
  }));
}

function points(
  locations: PodLocations,
  pod: IncomingPod,
  profile: SchedulerProfile,
  matching: readonly TrackedTerm[],
  keys: Keys,
) {
  const weight = profile.scores[NAME] ?? 0;
  if (weight === 0) return [];
  const hard = profile.hardPodAffinityWeight;
  const own = new Set(locations.termsOf(pod.request));
  const tallies = ownPreferences(locations, pod);
  for (const carried of matching) {
    const isOwn = own.has(carried);
    if (!isOwn && (carried.count.total === 0 || profile.ignorePreferredTermsOfExistingPods)) continue;
    const value = carried.effect === 'hard' ? hard : carried.effect;
    if (value === 'repels' || value === 0) continue;
    const tally = carried.count.perDomain(carried.term.topologyKey);
    tallies.push({ tally, weight: value, countsItself: isOwn });
  }
  return tallies.length > 0 ? pointsPerKey(locations, tallies, weight, keys) : [];
}

export function liveAffinity(
  locations: PodLocations,
  pod: IncomingPod,
  profile: SchedulerProfile,
  keys: Keys,
): LiveAffinity {
  const { request } = pod;
  const { podAffinity, podAntiAffinity } = request;
  locations.termsOf(request); // Registers the pod's own terms, so that the next line includes them.
  const matching = locations.termsThatMatch(pod.identity);
  if (!podAffinity && !podAntiAffinity && matching.length === 0) return NONE;
  const self = request.self ?? pod.identity;
  const filters = profile.filters.includes(NAME);
  const affinity = filters ? requiredCounts(locations, podAffinity?.required ?? [], self, keys) : [];
  const antiAffinity = (filters ? (podAntiAffinity?.required ?? []) : []).map((term) =>
    count(locations.selected([term], false).perDomain(term.topologyKey), locations.matchesAll([term], self), keys),
  );
  const existing = (filters ? matching : [])
    .filter(({ effect, count: pods }) => effect === 'repels' && pods.total > 0)
    .map(({ term, count: pods }) => count(pods.perDomain(term.topologyKey), false, keys));
  const matchesSelf = affinity[0]?.countsItself === true;
  return {
    affinity,
    antiAffinity,
    existing,
    points: points(locations, pod, profile, matching, keys),
    isFirst: () => matchesSelf && affinity.every(({ tally }) => tally.domains.size === 0),
  };
}

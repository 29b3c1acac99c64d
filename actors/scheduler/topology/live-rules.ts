/**
 * The auctioneer's topology rules for a call. They read the live counts of `PodLocations`, so each award affects the
 * next.
 */
import type { DomainRule, DomainRules, DomainScore, SpreadRule } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { type LiveCount, liveAffinity, type LivePoints } from './live-affinity.js';
import { type LiveSkew, liveSpread } from './live-spread.js';
import type { VolumeFilter, VolumeScore } from '../volumes/volume-users.js';
import type { DeviceRules } from '../devices/device-rules.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { PodLocations } from './pod-locations.js';
import { type IncomingPod, Keys, type TopologyRules } from './topology-rules.js';

/** Returns the values that a pool's nodes have for a topology key. */
export type PoolDomains = (key: string) => ReadonlySet<string>;

export interface LiveRules extends TopologyRules {
  /** Rejects nodes on which the pod's volumes are unavailable. Absent if volumes do not restrict the pod. */
  readonly checkVolumes?: VolumeFilter;
  readonly scoreVolumes?: VolumeScore | undefined;
  /** Absent if ResourceClaims do not restrict the pod. */
  readonly devices?: DeviceRules;
  /** Serializes the rules for one bidder, restricted to its pool's domains. */
  forPool(domains: PoolDomains): DomainRules;
}

/** Returns why the pod's volumes or devices are unavailable on the node, or an empty list. */
export function checkStorageAndDevices({ checkVolumes, devices }: LiveRules, node: NodeFacts): readonly string[] {
  const reasons = checkVolumes?.(node) ?? [];
  const reason = reasons.length === 0 ? devices?.check(node) : undefined;
  return reason === undefined ? reasons : [reason];
}

/** Rules for a pod whose placement does not depend on other pods. */
export const NO_RULES: LiveRules = {
  keys: [],
  spread: [],
  affinity: [],
  antiAffinity: [],
  existing: [],
  points: [],
  isFirst: () => false,
  forPool: () => ({ spread: [], affinity: [], isFirst: false, antiAffinity: [], existing: [], scores: [] }),
};

/** Returns undefined if the placement does not depend on other pods. */
export function liveRules(locations: PodLocations, pod: IncomingPod, profile: SchedulerProfile): LiveRules | undefined {
  const keys = new Keys();
  const { skews, points: spreadPoints } = liveSpread(locations, pod, profile, keys);
  const affine = liveAffinity(locations, pod, profile, keys);
  const { affinity, antiAffinity, existing } = affine;
  const points = [...spreadPoints, ...affine.points];
  if (skews.length + affinity.length + antiAffinity.length + existing.length + points.length === 0) return undefined;
  return {
    keys: keys.names,
    spread: skews,
    affinity,
    antiAffinity,
    existing,
    points,
    isFirst: () => affine.isFirst(),
    forPool: (domains) => ({
      spread: skews.map((skew) => spreadRule(skew, keys, domains)),
      affinity: affinity.map((rule) => domainRule(rule, keys, domains)),
      isFirst: affine.isFirst(),
      antiAffinity: antiAffinity.map((rule) => domainRule(rule, keys, domains)),
      existing: existing.map((rule) => domainRule(rule, keys, domains)),
      scores: points.map((score) => domainScore(score, keys, domains)),
    }),
  };
}

function domainRule({ key, tally, countsItself }: LiveCount, keys: Keys, domains: PoolDomains): DomainRule {
  const name = keys.names[key]!;
  const here = domains(name);
  const pods: [string, number][] = [];
  if (tally.domains.size < here.size) {
    for (const [domain, count] of tally.domains) if (here.has(domain)) pods.push([domain, count]);
  } else {
    for (const domain of here) if (tally.of(domain) > 0) pods.push([domain, tally.of(domain)]);
  }
  return { key: name, pods, countsItself };
}

function spreadRule({ key, tally, maxSkew, minDomains, self }: LiveSkew, keys: Keys, domains: PoolDomains): SpreadRule {
  const name = keys.names[key]!;
  const pods: [string, number][] = [];
  const listed: number[] = [];
  for (const domain of domains(name)) {
    const known = tally.domains.get(domain);
    if (!known) continue;
    pods.push([domain, known.pods]);
    listed[known.pods] = (listed[known.pods] ?? 0) + 1;
  }
  return {
    key: name,
    pods,
    countsItself: self === 1,
    maxSkew,
    leastElsewhere: tally.leastExcept(listed),
    isLeastZero: tally.domains.size < minDomains,
  };
}

function domainScore(score: LivePoints, keys: Keys, domains: PoolDomains): DomainScore {
  const { key, isSpread, otherwise, step } = score;
  const name = keys.names[key]!;
  const points: [string, number][] = [];
  for (const domain of domains(name)) {
    const value = score.of(domain);
    if (value !== otherwise) points.push([domain, value]);
  }
  return { key: name, points, otherwise, step, isSpread };
}

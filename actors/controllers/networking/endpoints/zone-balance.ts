/**
 * Implements `service.kubernetes.io/topology-mode: Auto`. Each zone gets a share of the endpoints proportional to its
 * share of CPUs, published as hints that keep the zone's traffic on those endpoints:
 * https://kubernetes.io/docs/concepts/services-networking/topology-aware-routing/. Pure.
 */
import type { Service } from '../../../../schemas/meta/object.js';
import type { NodeItem } from '../../node-view.js';
import type { SliceGroup } from './next-slices.js';
import { type Endpoint, identityOf } from './slice-view.js';

export const ZONE = 'topology.kubernetes.io/zone';
const CONTROL_PLANE = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master'];
/** The fraction by which an endpoint's load may exceed its fair share. */
const OVERLOAD = 0.2;

/** Each zone's fraction of all CPUs. */
export type ZoneShares = ReadonlyMap<string, number>;

interface ZoneCapacity {
  readonly fair: number;
  readonly min: number;
  readonly max: number;
}

export function isBalanced({ metadata: { annotations = {} } }: Service): boolean {
  const mode =
    annotations['service.kubernetes.io/topology-aware-hints'] ?? annotations['service.kubernetes.io/topology-mode'];
  return mode === 'Auto' || mode === 'auto';
}

/** Whether the node is a dedicated control-plane node. An untainted one, as in Troupe, counts like any other node. */
const isExcluded = ({ labels, taints }: NodeItem): boolean =>
  CONTROL_PLANE.some((role) => labels[role] !== undefined && taints.some(({ key }) => key === role));

/** Returns undefined if a ready node lacks a zone or allocatable CPU, or if there are fewer than two zones. */
export function cpuShares(nodes: Iterable<NodeItem>): ZoneShares | undefined {
  const cpus = new Map<string, number>();
  let total = 0;
  for (const node of nodes) {
    const { labels, conditions, cpuMillis } = node;
    if (conditions['Ready'] !== 'True' || isExcluded(node)) continue;
    const { [ZONE]: zone } = labels;
    if (!zone || cpuMillis === 0) return undefined;
    cpus.set(zone, (cpus.get(zone) ?? 0) + cpuMillis);
    total += cpuMillis;
  }
  return cpus.size < 2 ? undefined : new Map([...cpus].map(([zone, cpu]) => [zone, cpu / total]));
}

/** Returns each zone's fair, minimum and maximum endpoint count, or the reason why no fair allocation exists. */
function roomOf(count: number, shares: ZoneShares | undefined): ReadonlyMap<string, ZoneCapacity> | string {
  if (!shares) return 'Insufficient Node information: allocatable CPU or zone not specified on one or more nodes';
  const sizes = `(${count} endpoints, ${shares.size} zones)`;
  if (shares.size > count) return `Insufficient number of endpoints ${sizes}`;
  const minimums = [...shares].map(([zone, share]) => ({
    zone,
    share,
    min: Math.ceil((share * count) / (1 + OVERLOAD)),
  }));
  const spare = count - minimums.reduce((sum, { min }) => sum + min, 0);
  if (spare < 0)
    return `Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${sizes}`;
  return new Map(
    minimums.map(({ zone, share, min }) => [zone, { min, max: min + spare, fair: Math.max(share * count, min) }]),
  );
}

function isFair(zones: readonly string[], room: ReadonlyMap<string, ZoneCapacity>): boolean {
  const counts = Map.groupBy(zones, (zone) => zone);
  if ([...counts.keys()].some((zone) => !room.has(zone))) return false;
  return [...room].every(([zone, { min, max }]) => {
    const { length } = counts.get(zone) ?? [];
    return length >= min && length <= max;
  });
}

/** Assigns each endpoint a zone to serve, moving as few as possible away from their own zone. */
function spread(zones: readonly string[], room: ReadonlyMap<string, ZoneCapacity>): string[] {
  const surplus = new Map([...room].map(([zone, { fair }]) => [zone, -fair]));
  for (const zone of zones) surplus.set(zone, (surplus.get(zone) ?? 0) + 1);
  const served = [...zones];
  for (;;) {
    const byNeed = [...surplus].sort(([, a], [, b]) => a - b);
    const [[taker, need], [giver, excess]] = [byNeed[0]!, byNeed.at(-1)!];
    if (excess < 0.5 || need > -0.5 || (excess < 1 && need > -1)) return served;
    const index = served.findIndex((zone, i) => zone === giver && zones[i] === giver);
    if (index < 0) return served;
    served[index] = taker;
    surplus.set(giver, excess - 1).set(taker, need + 1);
  }
}

const hintOf = ({ hints }: Endpoint): string | undefined => hints?.forZones?.[0]?.name;
const isReady = ({ conditions }: Endpoint): boolean => conditions?.ready === true;

/**
 * Maps each ready endpoint's identity to the zone that it serves, or returns the reason why hints are disabled. The
 * hints in `before` are kept as long as they remain fair.
 */
function zonesServed(
  groups: readonly SliceGroup[],
  before: readonly Endpoint[],
  shares: ZoneShares | undefined,
): ReadonlyMap<string, string> | string {
  const endpoints = groups.flatMap((group) => group.endpoints).filter(isReady);
  const room = roomOf(endpoints.length, shares);
  if (typeof room === 'string') return room;
  const zones = endpoints.flatMap(({ zone }) => zone ?? []);
  if (zones.length < endpoints.length) return 'One or more endpoints do not have a zone specified';
  const identities = endpoints.map(identityOf);
  const hinted = new Map(before.map((endpoint) => [identityOf(endpoint), hintOf(endpoint)]));
  const kept = zones.map((zone, i) => hinted.get(identities[i]!) ?? zone);
  const isKept = [...hinted.values()].some(Boolean) && isFair(kept, room);
  const served = isKept ? kept : spread(zones, room);
  return new Map(identities.map((identity, i) => [identity, served[i]!]));
}

function withHints(group: SliceGroup, served: ReadonlyMap<string, string>): SliceGroup {
  const endpoints = group.endpoints.map((endpoint) => {
    const name = isReady(endpoint) ? served.get(identityOf(endpoint)) : undefined;
    return name ? { ...endpoint, hints: { forZones: [{ name }] } } : endpoint;
  });
  return { ...group, endpoints };
}

export interface BalanceResult {
  readonly groups: readonly SliceGroup[];
  /** An event to record on the Service. */
  readonly event?: { readonly type: 'Normal' | 'Warning'; readonly reason: string; readonly message: string };
}

/** `groups` and `before` must have the same IP family. */
export function balanceZones(
  service: Service,
  groups: readonly SliceGroup[],
  before: readonly Endpoint[],
  shares: () => ZoneShares | undefined,
): BalanceResult {
  const wasHinted = before.some(hintOf);
  const disabled = (reason: string) =>
    ({ type: 'Warning', reason: 'TopologyAwareHintsDisabled', message: reason }) as const;
  if (!isBalanced(service)) {
    const isLeft = wasHinted && !service.spec?.trafficDistribution;
    return isLeft ? { groups, event: disabled('Topology Aware Hints has been disabled') } : { groups };
  }
  const served = zonesServed(groups, before, shares());
  if (typeof served === 'string') return { groups, event: disabled(served) };
  const hinted = groups.map((group) => withHints(group, served));
  if (wasHinted) return { groups: hinted };
  const message = 'Topology Aware Hints has been enabled';
  return { groups: hinted, event: { type: 'Normal', reason: 'TopologyAwareHintsEnabled', message } };
}

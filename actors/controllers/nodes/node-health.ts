/**
 * Derives conditions and taints from a node's health, and detects when so many nodes are silent that the control plane
 * is the likelier cause. Pure.
 */
import type { Condition, Node, Taint } from '../../../schemas/meta/object.js';
import { siteOfNode } from '../../../schemas/sites/site.js';
import type { NodeItem } from '../node-view.js';
import { isOutOfService, RELEASE_TAINT } from '../../../schemas/kinds/core/node-failure.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';

/** If a larger share of nodes is silent, the fault is assumed to be the control plane's. */
const SILENT_SHARE_MAX = 0.55;
/** As in Kubernetes, fewer silent nodes do not make a zone partially disrupted. */
const ZONE_SILENT_MIN = 3;

const REPORTED = ['Ready', 'MemoryPressure', 'DiskPressure', 'PIDPressure'] as const;

/** The taint for each condition type and status. */
const NO_SCHEDULE: readonly [type: string, status: string, key: string][] = [
  ['Ready', 'False', 'node.kubernetes.io/not-ready'],
  ['Ready', 'Unknown', 'node.kubernetes.io/unreachable'],
  ['MemoryPressure', 'True', 'node.kubernetes.io/memory-pressure'],
  ['DiskPressure', 'True', 'node.kubernetes.io/disk-pressure'],
  ['NetworkUnavailable', 'True', 'node.kubernetes.io/network-unavailable'],
  ['PIDPressure', 'True', 'node.kubernetes.io/pid-pressure'],
];
const UNSCHEDULABLE = 'node.kubernetes.io/unschedulable';
const NO_EXECUTE = new Set(['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']);
const OURS = new Set([...NO_SCHEDULE.map(([, , key]) => key), UNSCHEDULABLE]);

/** In a site, the site's policy decides about the pods of a node that is not ready. */
const isLeftToSite = (site: string | undefined, { key, effect }: Taint): boolean =>
  site !== undefined && effect === 'NoExecute' && NO_EXECUTE.has(key);

/**
 * Returns the taints that may evict pods. A node that was tainted before it joined a site, or by a host of an earlier
 * release, still has its NoExecute taints for a moment.
 */
export const evictingTaints = ({ site, taints }: NodeItem): readonly Taint[] =>
  taints.filter((taint) => !isLeftToSite(site, taint));

/**
 * Returns the silent nodes to act on. As in Kubernetes, these include a zone that is entirely silent while another is
 * not, but no zone that is only mostly silent. Outside lost zones, none counts while most nodes are silent. It is
 * normal for a whole site to go silent, so nodes in sites are always returned and do not count.
 */
export function confirmedSilentNodes(all: readonly NodeItem[], silent: ReadonlySet<string>): ReadonlySet<string> {
  const nodes = all.filter(({ site }) => site === undefined);
  const countSilent = (some: readonly NodeItem[]): number => some.filter(({ name }) => silent.has(name)).length;
  const isMassive = (some: readonly NodeItem[]): boolean => countSilent(some) > SILENT_SHARE_MAX * some.length;
  const zones = [...Map.groupBy(nodes, ({ zone }) => zone).values()];
  const remaining = zones.filter((zone) => countSilent(zone) < zone.length);
  const disrupted = isMassive(remaining.flat())
    ? remaining
    : remaining.filter((zone) => countSilent(zone) >= ZONE_SILENT_MIN && isMassive(zone));
  const doubtful = new Set(remaining.length === 0 ? nodes : disrupted.flat());
  return new Set(all.filter((node) => silent.has(node.name) && !doubtful.has(node)).map(({ name }) => name));
}

/** Returns a silent node's conditions set to Unknown, or the same array if they already are. */
export function silentConditions(node: Node, now: string): readonly Condition[] {
  const conditions = (node.status?.conditions ?? []) as unknown as readonly Condition[];
  const next = REPORTED.reduce<readonly Condition[]>((list, type) => {
    const index = list.findIndex((condition) => condition.type === type);
    const old = list[index];
    if (!old) return [...list, neverReported(type, node.metadata.creationTimestamp, now)];
    if (old.status === 'Unknown') return list;
    return list.with(index, {
      ...old,
      status: 'Unknown',
      reason: 'NodeStatusUnknown',
      message: 'Kubelet stopped posting node status.',
      lastTransitionTime: now,
    });
  }, conditions);
  return next;
}

function neverReported(type: string, created: string, now: string): Condition {
  return {
    type,
    status: 'Unknown',
    reason: 'NodeStatusNeverUpdated',
    message: 'Kubelet never posted node status.',
    lastHeartbeatTime: created,
    lastTransitionTime: now,
  };
}

/** A machine that `troupe machines release` has declared off is usable as soon as it returns. */
const isEndedRelease = ({ status }: Node, taint: Taint): boolean =>
  isOutOfService(taint) &&
  taint.value === RELEASE_TAINT.value &&
  conditionOf(status?.conditions, 'Ready')?.status === 'True';

/**
 * Returns the taints that the node's conditions require plus all unrelated taints, or the same array if nothing
 * changes. The unreachable taints depend on `isConfirmed`: they are added if true, removed if false (the control plane
 * may be at fault), and left unchanged if undefined (not evaluated yet).
 */
export function taintsFor(node: Node, isConfirmed: boolean | undefined, now: string): readonly Taint[] {
  const taints: readonly Taint[] = node.spec?.taints ?? [];
  const required: Taint[] = [];
  for (const [type, status, key] of NO_SCHEDULE) {
    if (!node.status?.conditions?.some((condition) => condition.type === type && condition.status === status)) continue;
    if (!isConfirmed && type === 'Ready' && status === 'Unknown') {
      if (isConfirmed === undefined) required.push(...taints.filter((taint) => taint.key === key));
      continue;
    }
    required.push({ key, effect: 'NoSchedule', timeAdded: now });
    if (NO_EXECUTE.has(key)) required.push({ key, effect: 'NoExecute', timeAdded: now });
  }
  if (node.spec?.unschedulable) required.push({ key: UNSCHEDULABLE, effect: 'NoSchedule', timeAdded: now });
  const wanted = required.filter((taint) => !isLeftToSite(siteOfNode(node), taint));
  const same = (a: Taint, b: Taint) => a.key === b.key && a.effect === b.effect;
  const isOurs = ({ key, effect }: Taint) => OURS.has(key) && (effect === 'NoSchedule' || NO_EXECUTE.has(key));
  const kept = taints
    .filter((taint) => !isOurs(taint) || wanted.some((other) => same(other, taint)))
    .filter((taint) => !isEndedRelease(node, taint));
  const added = wanted.filter((taint) => !taints.some((other) => same(other, taint)));
  return kept.length === taints.length && added.length === 0 ? taints : [...kept, ...added];
}

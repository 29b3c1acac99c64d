/** Decides which pods may pull images next, within the fleet-wide limit. Pure. */
import type { NodeItem } from '../../node-view.js';
import { isActive, type PodItem } from '../../pod-view.js';

export const DEFAULT_PULLS_MAX = 50;
/** A slower pull continues, but no longer counts: it puts little load on the registry, and must not block others. */
export const SLOT_MS = 900_000;
/** A site's nodes share its link, so more slots would not help it, and a large site would take them all. */
const SITE_SHARE = 10;

export type PullPhase = 'waiting' | 'pulling' | 'idle';

export interface Puller {
  readonly pod: PodItem;
  readonly node: NodeItem | undefined;
  readonly phase: PullPhase;
  /** The monotonic time at which the pod was first seen in this phase. */
  readonly sinceMs: number;
}

export interface SlotPlan {
  readonly grant: readonly PodItem[];
  readonly release: readonly PodItem[];
  /** When the next slot expires. Undefined if no pod is left waiting for one. */
  readonly expiryMs: number | undefined;
}

export function pullPhaseOf(pod: PodItem): PullPhase {
  const { reason, hasSlot } = pod.pull ?? {};
  if (!isActive(pod)) return 'idle';
  if (reason === 'WaitingForSlot') return hasSlot ? 'pulling' : 'waiting';
  return reason === 'Pulling' ? 'pulling' : 'idle';
}

/** Grants slots in the order of waiting. Pods on nodes that are not ready neither get nor occupy one. */
export function planSlots(pullers: readonly Puller[], limit: number, nowMs: number): SlotPlan {
  const reachable = pullers.filter(({ node }) => node?.prePulls && node.conditions['Ready'] === 'True');
  const holders = reachable.filter(({ phase, sinceMs }) => phase === 'pulling' && nowMs - sinceMs < SLOT_MS);
  const queue = reachable
    .filter(({ phase, node }) => phase === 'waiting' && node?.conditions['DiskPressure'] !== 'True')
    .sort((a, b) => a.sinceMs - b.sinceMs);
  const bySite = Map.groupBy(holders, ({ node }) => node?.site);
  const grant: PodItem[] = [];
  for (const puller of queue) {
    if (holders.length + grant.length >= limit) break;
    const ofSite = bySite.get(puller.node?.site) ?? [];
    if (ofSite.length >= Math.ceil(limit / SITE_SHARE)) continue;
    bySite.set(puller.node?.site, [...ofSite, puller]);
    grant.push(puller.pod);
  }
  const oldestMs = holders.reduce((oldest, { sinceMs }) => Math.min(oldest, sinceMs), nowMs);
  return {
    grant,
    release: pullers.flatMap(({ pod, phase }) => (phase === 'idle' && pod.pull?.hasSlot && isActive(pod) ? [pod] : [])),
    expiryMs: grant.length < queue.length ? oldestMs + SLOT_MS : undefined,
  };
}

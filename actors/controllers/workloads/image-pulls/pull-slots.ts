/** Decides which pods may pull images next, within the fleet-wide limit. Pure. */
import type { NodeItem } from '../../node-view.js';
import { isActive, type PodItem } from '../../pod-view.js';

export const DEFAULT_PULLS_MAX = 50;
/** A slower pull continues, but no longer counts: it puts little load on the registry, and must not block others. */
export const SLOT_MS = 900_000;
/** A site's nodes share its link, so more slots would not help it, and a large site would take them all. */
const SITE_SHARE = 10;
/** A namespace chooses its registry, and so how long it keeps its slots. It leaves this part of them to the others. */
const RESERVED_SHARE = 10;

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

/** Namespaces take turns, each in the order of waiting. Pods on nodes that are not ready neither get nor occupy a slot. */
export function planSlots(pullers: readonly Puller[], limit: number, nowMs: number): SlotPlan {
  const reachable = pullers.filter(({ node }) => node?.prePulls && node.conditions['Ready'] === 'True');
  const holders = reachable.filter(({ phase, sinceMs }) => phase === 'pulling' && nowMs - sinceMs < SLOT_MS);
  const queue = reachable
    .filter(({ phase, node }) => phase === 'waiting' && node?.conditions['DiskPressure'] !== 'True')
    .sort((a, b) => a.sinceMs - b.sinceMs);
  const slots = new Slots(limit, holders);
  const grant: PodItem[] = [];
  for (const puller of slots.inTurns(queue)) {
    if (slots.isFull) break;
    if (slots.tryTake(puller)) grant.push(puller.pod);
  }
  const oldestMs = holders.reduce((oldest, { sinceMs }) => Math.min(oldest, sinceMs), nowMs);
  return {
    grant,
    release: pullers.flatMap(({ pod, phase }) => (phase === 'idle' && pod.pull?.hasSlot && isActive(pod) ? [pod] : [])),
    expiryMs: grant.length < queue.length ? oldestMs + SLOT_MS : undefined,
  };
}

/** Counts the occupied slots by site and by namespace. */
class Slots {
  readonly #bySite = new Map<string | undefined, Puller[]>();
  readonly #byNamespace = new Map<string, number>();
  readonly #siteShare: number;
  /** Beyond its share, a site has a slot for each namespace that has none there. */
  readonly #siteMax: number;
  readonly #namespaceMax: number;
  #taken = 0;

  constructor(
    private readonly limit: number,
    holders: readonly Puller[],
  ) {
    this.#siteShare = Math.ceil(limit / SITE_SHARE);
    this.#siteMax = 2 * this.#siteShare;
    this.#namespaceMax = limit - Math.floor(limit / RESERVED_SHARE);
    for (const holder of holders) if (this.#couldHaveBeenGranted(holder)) this.#add(holder);
  }

  /** A node can report any number of its pods as pulling, and a team can write the slot's annotation on its own pods. */
  #couldHaveBeenGranted({ pod, node }: Puller): boolean {
    const ofSite = this.#bySite.get(node?.site) ?? [];
    const ownThere = ofSite.filter((holder) => holder.pod.namespace === pod.namespace);
    return ofSite.length < this.#siteMax && ownThere.length < this.#siteShare && this.#held(pod) < this.#namespaceMax;
  }

  get isFull(): boolean {
    return this.#taken >= this.limit;
  }

  /** Orders the pods by how many slots their namespace would hold before each. Otherwise they keep their order. */
  inTurns(queue: readonly Puller[]): Puller[] {
    const ahead = new Map(this.#byNamespace);
    const turns = queue.map((puller) => {
      const turn = ahead.get(puller.pod.namespace) ?? 0;
      ahead.set(puller.pod.namespace, turn + 1);
      return { puller, turn };
    });
    return turns.sort((a, b) => a.turn - b.turn).map(({ puller }) => puller);
  }

  tryTake(puller: Puller): boolean {
    const { pod, node } = puller;
    if (this.#held(pod) >= this.#namespaceMax) return false;
    const ofSite = this.#bySite.get(node?.site) ?? [];
    const hasSlotThere = ofSite.some((holder) => holder.pod.namespace === pod.namespace);
    if (ofSite.length >= (hasSlotThere ? this.#siteShare : this.#siteMax)) return false;
    this.#add(puller);
    return true;
  }

  #held({ namespace }: PodItem): number {
    return this.#byNamespace.get(namespace) ?? 0;
  }

  #add(puller: Puller): void {
    const { pod, node } = puller;
    this.#bySite.set(node?.site, [...(this.#bySite.get(node?.site) ?? []), puller]);
    this.#byNamespace.set(pod.namespace, this.#held(pod) + 1);
    this.#taken++;
  }
}

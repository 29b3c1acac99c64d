/**
 * Reserves freed capacity for one gang at a time: the oldest of the highest priority that could fit and has time left.
 * The reservation exists only in the auctioneer. Calls for other pods list its slots as `besides`, so that bidders
 * count them as used.
 */
import type { ReservationExplanation } from '../../../schemas/messages/placement.js';
import type { Timer } from '../../../runtime/process/clock.js';
import type { PodGroup } from '../facts/pod-group.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { namedNodes } from '../filters/node-affinity.js';
import { compiledProfile } from '../profiles/compiled-profile.js';
import { cause } from '../queue/wake-causes.js';
import type { CallAdditions, PolicyDependencies } from './lazy-policies.js';
import type { NodeOccupancy } from './node-occupancy.js';
import { ReservationPlanner, type Slot } from './reservation-plan.js';
import type { ReservationTimes } from './reservation-times.js';
import { byPrecedence, type WaitingGang, waitingGang } from './waiting-gang.js';

/** Planning again is delayed by a millisecond for this many nodes evaluated, which bounds its share of the CPU. */
const NODES_PER_MS = 25;

export interface ReservationDependencies extends PolicyDependencies {
  readonly occupancy: NodeOccupancy;
  readonly times: ReservationTimes;
  /** Whether fair shares put the first namespace ahead of the second. */
  isAhead(namespace: string, other: string): boolean;
  /** Called when a reservation has begun or ended. */
  onChange(): void;
}

interface Holder {
  readonly gang: WaitingGang;
  slots: readonly Slot[];
  expiry?: Timer;
}

const isComplete = (slots: readonly Slot[]): boolean => slots.every(({ isFree }) => isFree);
const nodesOf = (slots: readonly Slot[]): string => String(slots.map(({ node }) => node).sort());

export class GangReservation {
  readonly #planner: ReservationPlanner;
  readonly #subscriptions: readonly (() => void)[];
  /** Gangs that a reservation would not help. Each is examined again after its next auction. */
  readonly #passedOver = new WeakSet<PodGroup>();
  #holder: Holder | undefined;
  #shouldChoose = true;
  #isStale = false;
  #nextPlanMs = 0;
  #reviewTimer: Timer | undefined;

  constructor(private readonly deps: ReservationDependencies) {
    this.#planner = new ReservationPlanner(deps, deps.occupancy);
    this.#subscriptions = [
      deps.cluster.locations.watch(() => this.#invalidate()),
      deps.nodes.onChange(({ before, after }) => before?.signature !== after?.signature && this.#invalidate()),
      deps.unbound.onChange(({ before, after }) => {
        const group = before?.group?.key;
        if (group === undefined || (after?.group?.key === group && after.uid === before!.uid)) return;
        if (group === this.#holder?.gang.group.key) this.#invalidate();
      }),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.deps.occupancy.stop();
    this.#reviewTimer?.cancel();
    this.#holder?.expiry?.cancel();
    this.#holder = undefined;
  }

  #invalidate(): void {
    if (!this.#holder || this.#isStale) return;
    this.#isStale = true;
    const { clock } = this.deps.self;
    this.#reviewTimer = clock.after(Math.max(this.#nextPlanMs - clock.monotonic(), 0), () => {
      this.#nextPlanMs = 0;
      this.review();
    });
  }

  /** Moves the reservation to capacity that was freed since, or to another gang. Call before each auction. */
  review(): void {
    if (this.#holder && this.#isStale && this.deps.self.clock.monotonic() >= this.#nextPlanMs)
      this.#replan(this.#holder);
    if (this.#shouldChoose) this.#choose();
  }

  #plan(gang: WaitingGang, former?: readonly Slot[]): readonly Slot[] | undefined {
    const wasStale = this.#isStale;
    this.#isStale = true; // The planner's temporary placements are not changes.
    const slots = this.#planner.plan(gang, former);
    this.#isStale = wasStale;
    this.#nextPlanMs = this.deps.self.clock.monotonic() + Math.floor(this.#planner.work / NODES_PER_MS);
    return slots;
  }

  #replan(holder: Holder): void {
    const { pending, wake } = this.deps;
    const { group } = holder.gang;
    this.#isStale = false;
    this.#reviewTimer?.cancel();
    if (pending.awardedOf(group) > 0) return; // Its auction is in progress, and ends in a change or in `placed`.
    const [gang, former] = [waitingGang(this.deps, group), holder.slots];
    const slots = gang && this.#plan(gang, former);
    if (!slots) return this.#end(true);
    holder.slots = slots;
    if (isComplete(slots) && !isComplete(former)) pending.activateNow(slots[0]!.uid);
    wake(nodesOf(slots) === nodesOf(former) ? 0 : cause.podRemoved);
  }

  #choose(): void {
    const { pending, times, wake } = this.deps;
    this.#shouldChoose = false;
    const gangs = pending.groups
      .filter((group) => !this.#passedOver.has(group) && times.mayHold(group.key))
      .flatMap((group) => waitingGang(this.deps, group) ?? [])
      .filter(({ group }) => group.key !== this.#holder?.gang.group.key);
    for (const gang of gangs.sort(byPrecedence)) {
      if (this.#holder && gang.priority <= this.#holder.gang.priority) return;
      const slots = this.#plan(gang);
      if (!slots || isComplete(slots)) {
        this.#passedOver.add(gang.group);
        continue;
      }
      if (this.#holder) this.#end(false);
      this.#shouldChoose = false;
      this.#holder = { gang, slots };
      times.begin(gang.group.key);
      this.setExpiry();
      this.deps.onChange();
      pending.activateNow(slots[0]!.uid); // Its next auction updates its message.
      return wake(0);
    }
  }

  /** Call again when the limit has changed. */
  setExpiry(): void {
    const { self, times, pending } = this.deps;
    const holder = this.#holder;
    if (!holder) return;
    holder.expiry?.cancel();
    holder.expiry = self.clock.after(Math.ceil(times.leftMs(holder.gang.group.key)), () => {
      pending.activateNow(holder.slots[0]!.uid);
      this.#end(true);
    });
  }

  #end(wasInVain: boolean): void {
    this.#holder?.expiry?.cancel();
    this.#reviewTimer?.cancel();
    [this.#holder, this.#isStale, this.#shouldChoose] = [undefined, false, true];
    this.deps.times.end(wasInVain);
    this.deps.onChange();
    this.deps.wake(cause.podRemoved);
  }

  /** Call when a gang's auction has placed its minimum. */
  placed({ key }: PodGroup): void {
    if (key === this.#holder?.gang.group.key) this.#end(false);
  }

  /** Call when a gang's auction has failed. Returns what to append to its message. */
  declined(group: PodGroup): string {
    const { times } = this.deps;
    this.#passedOver.delete(group);
    this.#shouldChoose = true;
    this.review();
    if (group.key === this.#holder?.gang.group.key)
      return `; freed capacity is reserved for it for up to ${times.maxMs / 1000}s`;
    return times.leftMs(group.key) > 0 ? '' : '; its reservation has expired';
  }

  #appliesTo(pod: UnboundPod, { gang }: Holder): boolean {
    if (pod.priority > gang.priority || pod.group?.key === gang.group.key) return false;
    // A nominated pod was promised its capacity, and a DaemonSet's pod has no other node.
    if (pod.nominatedNode || namedNodes(pod.request)) return false;
    return pod.priority < gang.priority || !this.deps.isAhead(pod.namespace, gang.namespace);
  }

  /** Returns the slots that an auction of the equivalent `pods` must leave free. */
  reservedFrom(pods: readonly UnboundPod[]): CallAdditions | undefined {
    const holder = this.#holder;
    if (!holder) return undefined;
    let { slots } = holder;
    if (pods[0]!.group?.key === holder.gang.group.key && isComplete(slots)) {
      // A small member must not take the node that was freed for a large one.
      const own = new Set(pods.map(({ uid }) => uid));
      slots = slots.filter(({ uid }) => !own.has(uid) && this.deps.pending.isReady(uid));
    } else if (!pods.some((pod) => this.#appliesTo(pod, holder))) return undefined;
    return ({ nodes }) => ({
      besides: slots.filter(({ node }) => nodes.has(node)).map(({ uid, node, request }) => ({ uid, node, request })),
    });
  }

  /** True if the pod would fit on a node but for the reservation. */
  blocks(pod: UnboundPod): boolean {
    const { cluster, configuration, occupancy } = this.deps;
    if (!this.#holder || !this.#appliesTo(pod, this.#holder)) return false;
    const profile = compiledProfile(configuration.profiles.get(pod.request.profile)!);
    return this.#holder.slots.some(({ node }) => {
      const facts = cluster.locations.nodes.get(node);
      return facts && !profile.checkFit(facts, occupancy.all.of(node), pod.request);
    });
  }

  /** Returns undefined if the reservation is neither the pod's own nor kept from it. */
  explain(pod: UnboundPod): ReservationExplanation | undefined {
    const holder = this.#holder;
    const isOwn = holder !== undefined && pod.group?.key === holder.gang.group.key;
    if (!holder || !(isOwn || this.#appliesTo(pod, holder))) return undefined;
    const secondsLeft = Math.ceil(this.deps.times.leftMs(holder.gang.group.key) / 1000);
    return { isOwn, nodes: new Set(holder.slots.map(({ node }) => node)).size, secondsLeft };
  }
}

/**
 * Decides which gang holds the reservation, and until when: the oldest of the highest priority that could fit and has
 * time left. Moves its slots to capacity that has become free.
 */
import type { Timer } from '../../../runtime/process/clock.js';
import type { PodGroup } from '../facts/pod-group.js';
import { cause } from '../queue/wake-causes.js';
import type { PolicyDependencies } from './lazy-policies.js';
import { areFree, ReservationPlanner, type Slot } from './reservation-plan.js';
import { type CapacityDependencies, ReservedCapacity } from './reserved-capacity.js';
import { byPrecedence, type WaitingGang, waitingGang } from './waiting-gang.js';

/** Planning again is delayed by a millisecond for this many nodes evaluated, which bounds its share of the CPU. */
const NODES_PER_MS = 25;

interface ReservationDependencies extends PolicyDependencies, CapacityDependencies {
  /** Called when a reservation has begun or ended. */
  onChange(): void;
}

const nodesOf = (slots: readonly Slot[]): string => String(slots.map(({ node }) => node).sort());

export class GangReservation {
  /** Undefined while no gang holds the reservation. */
  held: ReservedCapacity | undefined;
  readonly #planner: ReservationPlanner;
  readonly #subscriptions: readonly (() => void)[];
  /** Gangs that a reservation would not help. Each is examined again after its next auction. */
  readonly #passedOver = new WeakSet<PodGroup>();
  #shouldChoose = true;
  #isStale = false;
  #nextPlanMs = 0;
  #reviewTimer: Timer | undefined;
  #expiryTimer: Timer | undefined;

  constructor(private readonly deps: ReservationDependencies) {
    this.#planner = new ReservationPlanner(deps, deps.occupancy);
    this.#subscriptions = [
      deps.cluster.locations.watch(() => this.#invalidate()),
      deps.nodes.onChange(({ before, after }) => before?.signature !== after?.signature && this.#invalidate()),
      deps.unbound.onChange(({ before, after }) => {
        if (!before?.group || (after?.group?.key === before.group.key && after.uid === before.uid)) return;
        if (this.#isHolder(before.group)) this.#invalidate();
      }),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.deps.occupancy.stop();
    this.#clear();
  }

  #isHolder({ key }: PodGroup): boolean {
    return key === this.held?.gang.group.key;
  }

  #invalidate(): void {
    if (!this.held || this.#isStale) return;
    this.#isStale = true;
    const { clock } = this.deps.self;
    this.#reviewTimer = clock.after(Math.max(this.#nextPlanMs - clock.monotonic(), 0), () => {
      this.#nextPlanMs = 0;
      this.review();
    });
  }

  /** Moves the reservation to capacity that was freed since, or to another gang. Call before each auction. */
  review(): void {
    if (this.held && this.#isStale && this.deps.self.clock.monotonic() >= this.#nextPlanMs) this.#replan(this.held);
    if (this.#shouldChoose) this.#choose(this.deps.pending.groups);
  }

  #plan(gang: WaitingGang, former?: readonly Slot[]): readonly Slot[] | undefined {
    const wasStale = this.#isStale;
    this.#isStale = true; // The planner's temporary placements are not changes.
    const slots = this.#planner.plan(gang, former);
    this.#isStale = wasStale;
    this.#nextPlanMs = this.deps.self.clock.monotonic() + Math.floor(this.#planner.work / NODES_PER_MS);
    return slots;
  }

  #replan(held: ReservedCapacity): void {
    const { pending, wake } = this.deps;
    const { group } = held.gang;
    this.#isStale = false;
    this.#reviewTimer?.cancel();
    if (pending.awardedOf(group) > 0) return; // Its auction is in progress, and ends in a change or in `placed`.
    const [gang, former] = [waitingGang(this.deps, group), held.slots];
    const slots = gang && this.#plan(gang, former);
    if (!slots) return this.#release('unused');
    held.slots = slots;
    if (areFree(slots) && !areFree(former)) pending.activateNow(slots[0]!.uid);
    wake(nodesOf(slots) === nodesOf(former) ? 0 : cause.podRemoved);
  }

  #choose(groups: readonly PodGroup[]): void {
    const { pending, times, wake } = this.deps;
    this.#shouldChoose = false;
    const gangs = groups
      .filter((group) => !this.#passedOver.has(group) && !this.#isHolder(group) && times.mayHold(group.key))
      .flatMap((group) => waitingGang(this.deps, group) ?? []);
    for (const gang of gangs.sort(byPrecedence)) {
      if (this.held && gang.priority <= this.held.gang.priority) return;
      const slots = this.#plan(gang);
      if (!slots || areFree(slots)) {
        this.#passedOver.add(gang.group);
        continue;
      }
      if (this.held) this.#release('displaced');
      this.#shouldChoose = false;
      this.held = new ReservedCapacity(this.deps, gang, slots);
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
    const { held } = this;
    if (!held) return;
    this.#expiryTimer?.cancel();
    this.#expiryTimer = self.clock.after(Math.ceil(times.leftMs(held.gang.group.key)), () => {
      pending.activateNow(held.slots[0]!.uid);
      this.#release('unused');
    });
  }

  #clear(): void {
    this.#expiryTimer?.cancel();
    this.#reviewTimer?.cancel();
    [this.held, this.#isStale, this.#shouldChoose] = [undefined, false, true];
  }

  #release(outcome: 'placed' | 'displaced' | 'unused'): void {
    this.#clear();
    this.deps.times.end(outcome === 'unused');
    this.deps.onChange();
    this.deps.wake(cause.podRemoved);
  }

  /** Call when a gang's auction has placed its minimum. */
  placed(group: PodGroup): void {
    if (this.#isHolder(group)) this.#release('placed');
  }

  /** Call when a gang's auction has failed. Returns what to append to its message. */
  declined(group: PodGroup): string {
    const { times } = this.deps;
    this.#passedOver.delete(group);
    // Only this gang can newly displace a holder. Examining all gangs after each decline would be quadratic.
    if (this.held) this.#choose([group]);
    else this.#shouldChoose = true;
    this.review();
    if (this.#isHolder(group)) return `; freed capacity is reserved for it for up to ${times.maxMs / 1000}s`;
    return times.leftMs(group.key) > 0 ? '' : '; its reservation has expired';
  }
}

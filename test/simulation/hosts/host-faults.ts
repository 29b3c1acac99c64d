/** Chooses the faults of hosts and their rates from the seed, and records the protocol phase in which each occurred. */
import type { BatchOutcome, StoreFaults, StoreOperation } from '../../../runtime/snapshots/store-faults.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import type { LinkFaults } from '../world/faulty-bus.js';

/** The bus server. A process that is cut off from it can neither send nor receive. */
export const BUS = 'bus';

/** The protocol step that a host is in when a fault hits it. */
export type Phase =
  'renew' | 'look' | 'claim' | 'claimed' | 'sent' | 'committed' | 'told' | 'catch-up' | 'release' | 'raise' | 'idle';

export type HostFault =
  | 'crash'
  | 'freeze'
  | 'stall'
  | 'backlog'
  | 'store answer lost'
  | 'store late'
  | 'store away'
  | 'store restart'
  | 'tail lost'
  | 'other backup'
  | 'store past'
  | 'message lost'
  | 'message late'
  | 'message twice'
  | 'link cut'
  | 'bus cut'
  | 'store full'
  | 'subscription unseen'
  | 'move'
  | 'move ended by another'
  | 'command killed'
  | 'command stalled'
  | 'server restart'
  | 'server cut'
  | 'clock jump'
  | 'join'
  | 'reshard'
  | 'leave';

export class HostFaults implements StoreFaults, LinkFaults {
  /** Counts by `fault × phase`. */
  readonly counts = new Map<string, number>();
  isStorm = false;
  readonly #random: SeededRandom;
  /** Maps each cut link (`from>to`) to the time at which it is restored. */
  readonly #cutUntilMs = new Map<string, number>();
  readonly #backlogsMs = new WeakMap<SimProcess, number>();
  readonly #lost: number;
  readonly #late: number;
  readonly #twice: number;
  readonly #unseen: number;
  readonly #answerLost: number;
  readonly #storeLate: number;
  readonly #full: number;
  #fullUntilMs = 0;

  constructor(private readonly world: World) {
    const random = world.random('host faults');
    const roughness = () => random.pick([0, 0.5, 1, 2]);
    this.#random = random;
    this.#lost = 0.02 * roughness();
    this.#late = 0.02 * roughness();
    this.#twice = 0.03 * roughness();
    this.#unseen = 0.2 * roughness();
    this.#answerLost = 0.01 * roughness();
    this.#storeLate = 0.02 * roughness();
    this.#full = 0.002 * roughness();
  }

  get total(): number {
    return [...this.counts.values()].reduce((sum, count) => sum + count, 0);
  }

  count(fault: HostFault, phase: Phase, where: string): void {
    const name = `${fault} × ${phase}`;
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    this.world.trace.add(`fault: ${name} ${where}`);
  }

  /** Cuts a link in one direction only. */
  cut(from: string, to: string, forMs: number): void {
    this.#cutUntilMs.set(`${from}>${to}`, this.world.elapsedMs + forMs);
  }

  setBacklog(life: SimProcess, delayMs: number): void {
    this.#backlogsMs.set(life, delayMs);
  }

  backlogMs(life: SimProcess): number {
    return this.#backlogsMs.get(life) ?? 0;
  }

  isCut(from: string, to: string): boolean {
    return this.isStorm && (this.#cutUntilMs.get(`${from}>${to}`) ?? 0) > this.world.elapsedMs;
  }

  arrivalsMs(from: SimProcess, to: SimProcess, told?: string): readonly number[] {
    const random = this.#random;
    const quickMs = 0.1 + random.next();
    // Callers resend to a host that is behind.
    if (!this.isStorm) return this.backlogMs(to) > 0 && !told ? [quickMs, 1 + random.next() * 1_000] : [quickMs];
    const phase = told ? 'told' : 'idle';
    const where = `${from.name} → ${to.name}`;
    const [sender, receiver] = [hostNameOf(from), hostNameOf(to)];
    if (this.isCut(sender, receiver) || this.isCut(sender, BUS) || this.isCut(BUS, receiver)) return [];
    const dice = random.next();
    if (dice < this.#lost) {
      this.count('message lost', phase, where);
      return [];
    }
    if (dice < this.#lost + this.#twice) {
      this.count('message twice', phase, where);
      return [quickMs, random.next() * 3_000];
    }
    if (dice < this.#lost + this.#twice + this.#late) {
      this.count('message late', phase, where);
      return [random.next() * 3_000];
    }
    return [quickMs];
  }

  /** Whether the host's lease renewals are dropped while its other traffic arrives. */
  losesRenewals(_host: string): boolean {
    return false;
  }

  hearsItself(life: SimProcess): boolean {
    const name = hostNameOf(life);
    return !this.isCut(name, BUS) && !this.isCut(BUS, name);
  }

  unseenMs(): number {
    if (!this.isStorm || !this.#random.chance(this.#unseen)) return this.#random.next();
    this.count('subscription unseen', 'claimed', '');
    return this.#random.next() * 300;
  }

  /** The one-way latency of a call to the store. */
  storeLatencyMs(): number {
    return 0.05 + this.#random.next() * (this.isStorm ? 2 : 0.5);
  }

  /** Chooses the outcome of one call to the store. */
  storeCallFate(): 'well' | 'answer lost' | 'late' {
    if (!this.isStorm) return 'well';
    const dice = this.#random.next();
    return dice < this.#answerLost ? 'answer lost' : dice < this.#answerLost + this.#storeLate ? 'late' : 'well';
  }

  lateMs(): number {
    return this.#random.next() * this.#random.pick([50, 500, 4_000]);
  }

  outcomeOf(): BatchOutcome {
    const random = this.#random;
    const afterMs = random.next() < 0.5 ? 0 : random.next();
    if (!this.isStorm) return { kind: 'flushed', afterMs };
    if (this.world.elapsedMs < this.#fullUntilMs) {
      this.count('store full', 'sent', '');
      return { kind: 'full' };
    }
    if (random.chance(this.#full)) this.#fullUntilMs = this.world.elapsedMs + random.next() * 1_000;
    return { kind: 'flushed', afterMs };
  }

  delayMs(_operation: StoreOperation): number {
    return 0;
  }
}

/** `host-1#3` is the third incarnation of `host-1`. */
export const hostNameOf = (life: SimProcess): string => life.name.split('#')[0]!;

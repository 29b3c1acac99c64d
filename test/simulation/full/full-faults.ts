/** The faults of the full simulation: those of hosts, and processes that lose the bus temporarily or all at once. */
import { changesSubject, hostsSubject, routedSubject } from '../../../bus/subjects.js';
import type { BatchOutcome } from '../../../runtime/snapshots/store-faults.js';
import { HostFaults, hostNameOf } from '../hosts/host-faults.js';
import type { LinkFaults } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';

export type FullFault =
  | 'crash'
  | 'freeze'
  | 'host off the bus'
  | 'agent off the bus'
  | 'agent slow'
  | 'news of hosts lost'
  | 'agent crash'
  | 'agent restart'
  | 'agent freeze'
  | 'gateway crash'
  | 'bus away'
  | 'store restart'
  | 'tail lost'
  | 'clock jump'
  | 'late allocation'
  | 'lease ends early'
  | 'message lost'
  | 'message late'
  | 'message twice';

/** The protocol step that a host is in when a fault hits it. */
export type FullPhase = 'idle' | 'claim' | 'claimed' | 'sent' | 'committed' | 'award' | 'bind' | 'bound';

const LATE_MS = 3_000;

const isHost = (name: string): boolean => name.startsWith('host-');

export class FullFaults extends HostFaults implements LinkFaults {
  /** The bus is down, and all processes know that they are disconnected. */
  isBusAway = false;
  /** Suspends random faults, so that only the scenario's own faults occur. */
  isQuiet = false;
  /** Whether the store's latest data loss has been the only fault since shortly before that loss. */
  isCleanLoss = false;
  readonly #dice: SeededRandom;
  readonly #lost: number;
  readonly #late: number;
  readonly #twice: number;
  /** Maps a process to the time until which it is cut off from the bus without noticing. */
  readonly #offBusUntilMs = new Map<string, number>();
  /** Maps a process to the delay of its messages and the time until which it applies. */
  readonly #slow = new Map<string, { readonly byMs: number; readonly untilMs: number }>();
  #newsLostUntilMs = 0;
  #announcementsLostUntilMs = 0;
  #deceived = { host: '', untilMs: 0, podsLateMs: 0 };

  constructor(private readonly inWorld: World) {
    super(inWorld);
    const random = inWorld.random('full faults');
    const roughness = () => random.pick([0, 0.5, 1, 2]);
    this.#dice = random;
    this.#lost = 0.01 * roughness();
    this.#late = 0.01 * roughness();
    this.#twice = 0.01 * roughness();
  }

  override count(fault: FullFault | Parameters<HostFaults['count']>[0], phase: string, where: string): void {
    super.count(fault as Parameters<HostFaults['count']>[0], phase as Parameters<HostFaults['count']>[1], where);
  }

  offBus(name: string, forMs: number): void {
    this.#offBusUntilMs.set(name, this.inWorld.elapsedMs + forMs);
  }

  slow(name: string, byMs: number, forMs: number): void {
    this.#slow.set(name, { byMs, untilMs: this.inWorld.elapsedMs + forMs });
  }

  /** Drops messages published between hosts, as the server does for slow consumers. Asks still arrive. */
  loseNews(forMs: number): void {
    this.#newsLostUntilMs = this.inWorld.elapsedMs + forMs;
  }

  loseAnnouncements(forMs: number): void {
    this.#announcementsLostUntilMs = this.inWorld.elapsedMs + forMs;
  }

  /** Drops the host's lease renewals and delays the pod changes that it receives. */
  deceive(host: string, forMs: number, podsLateMs: number): void {
    this.#deceived = { host, untilMs: this.inWorld.elapsedMs + forMs, podsLateMs };
  }

  override losesRenewals(host: string): boolean {
    return host === this.#deceived.host && this.inWorld.elapsedMs < this.#deceived.untilMs;
  }

  isOffBus(name: string): boolean {
    return this.isBusAway || (this.#offBusUntilMs.get(name) ?? 0) > this.inWorld.elapsedMs;
  }

  /** Clears all faults. Messages already in flight are not affected. */
  end(): void {
    this.isStorm = false;
    this.isQuiet = false;
    this.isBusAway = false;
    this.#offBusUntilMs.clear();
    this.#slow.clear();
    this.#newsLostUntilMs = 0;
  }

  override isCut(from: string, to: string): boolean {
    if (super.isCut(from, to)) return true;
    return to !== 'store' && (this.isOffBus(from) || this.isOffBus(to));
  }

  isConnected(_life: SimProcess): boolean {
    return !this.isBusAway;
  }

  override hearsItself(life: SimProcess): boolean {
    return !this.isOffBus(hostNameOf(life));
  }

  override unseenMs(): number {
    return this.isQuiet ? this.#dice.next() : super.unseenMs();
  }

  override storeCallFate(): ReturnType<HostFaults['storeCallFate']> {
    return this.isQuiet ? 'well' : super.storeCallFate();
  }

  override outcomeOf(): BatchOutcome {
    return this.isQuiet ? { kind: 'flushed', afterMs: this.#dice.next() } : super.outcomeOf();
  }

  override arrivalsMs(from: SimProcess, to: SimProcess, told?: string): readonly number[] {
    const random = this.#dice;
    const quickMs = 0.1 + random.next();
    const [sender, receiver] = [hostNameOf(from), hostNameOf(to)];
    const nowMs = this.inWorld.elapsedMs;
    if (this.isCut(sender, receiver)) return [];
    if (told && nowMs < this.#newsLostUntilMs && isHost(sender) && isHost(receiver)) return [];
    if (told === hostsSubject && nowMs < this.#announcementsLostUntilMs) return [];
    const isAboutPods = told === changesSubject('pods') || told === routedSubject(receiver, 'pods');
    if (isAboutPods && this.losesRenewals(receiver)) return [this.#deceived.podsLateMs];
    const slow = this.#slow.get(sender);
    if (slow && nowMs < slow.untilMs) return [slow.byMs];
    if (!this.isStorm || this.isQuiet) return [quickMs];
    const where = `${from.name} → ${to.name}`;
    const dice = random.next();
    if (dice < this.#lost) {
      this.count('message lost', 'idle', where);
      return [];
    }
    if (dice < this.#lost + this.#twice) {
      this.count('message twice', 'idle', where);
      return [quickMs, random.next() * LATE_MS];
    }
    if (dice < this.#lost + this.#twice + this.#late) {
      this.count('message late', 'idle', where);
      return [random.next() * LATE_MS];
    }
    return [quickMs];
  }
}

/** Watches the parts of this voting node, and applies the repairs that next-repair.ts decides on. */
import { type Clock, repeatUntilAborted } from '../../runtime/process/clock.js';
import { type MemberHealth, partTitle } from '../../schemas/fleet/member-health.js';
import { isDiskFull } from '../health/member-faults.js';
import { type Breakdown, nextRepair, type Repair, type Surroundings } from './next-repair.js';

const HEALTHY_INTERVAL_MS = 10_000;
const BROKEN_INTERVAL_MS = 3_000;
/** A longer gap between two observations means that the whole machine was paused, which is no part's fault. */
const GAP_MAX_MS = 10_000;

export type PeerState = Pick<Surroundings, 'areOthersHealthy' | 'isStoreElsewhere'>;

export interface RepairPorts {
  /** Resolves with undefined while the node cannot be judged. */
  readonly measure: () => Promise<MemberHealth | undefined>;
  /** Also from the measurements for peers and commands, on the monotonic clock. */
  readonly lastWorkedMs: (name: string) => number;
  readonly askPeers: () => Promise<PeerState>;
  /** How often the process has exited by itself since the supervisor started it first. */
  readonly exitsOf: (name: string) => number;
  /** Removes the zeros that a power failure leaves in a log, which is always safe. Resolves with whether it did. */
  readonly trimLog: (name: string) => Promise<boolean>;
  readonly repair: (name: string, repair: Repair) => Promise<void>;
  readonly clock: Clock;
  readonly print: (line: string) => void;
}

const HEALTHY_PEERS: PeerState = { areOthersHealthy: true, isStoreElsewhere: true };
const WORKING: Breakdown = { failingMs: 0, crashes: 0, restarts: 0, recopies: 0 };

export class MemberRepairer {
  readonly #breakdowns = new Map<string, Breakdown>();
  readonly #exits = new Map<string, number>();
  #observedMs: number;

  constructor(private readonly ports: RepairPorts) {
    this.#observedMs = ports.clock.monotonic();
  }

  /** Resolves when the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, print } = this.ports;
    let intervalMs = BROKEN_INTERVAL_MS;
    await repeatUntilAborted(
      clock,
      () => intervalMs,
      signal,
      async () => {
        await this.#iterate(signal).catch((error: Error) =>
          print(`troupe: failed to repair this node: ${error.message}`),
        );
        intervalMs = this.#breakdowns.size > 0 ? BROKEN_INTERVAL_MS : HEALTHY_INTERVAL_MS;
      },
    );
  }

  async #iterate(signal: AbortSignal): Promise<void> {
    const { measure, askPeers, trimLog } = this.ports;
    const health = await measure();
    if (!health) return this.#breakdowns.clear();
    for (const name of this.#observe(health)) if (await trimLog(name)) this.#forgetCrashes(name);
    const local = { parts: health.parts, isDiskFull: isDiskFull(health) };
    // Asking the peers costs them too, and they may be slow only because they are overloaded.
    const mayBeDue = [...this.#breakdowns].some(([name, breakdown]) =>
      nextRepair(name, breakdown, { ...local, ...HEALTHY_PEERS }),
    );
    if (!mayBeDue) return;
    const around = { ...local, ...(await askPeers()) };
    for (const [name, breakdown] of this.#breakdowns) {
      const repair = nextRepair(name, breakdown, around);
      // One at a time, because the next must be judged by what this one has changed.
      if (repair && !signal.aborted) return this.#apply(name, repair, breakdown, health);
    }
  }

  /** Returns the broken parts that have exited since the last observation. */
  #observe(health: MemberHealth): string[] {
    const nowMs = this.ports.clock.monotonic();
    const passedMs = Math.min(GAP_MAX_MS, nowMs - this.#observedMs);
    // A part that has worked between two observations has a new fault, whose repair must not be delayed.
    for (const name of this.#breakdowns.keys())
      if (health.parts[name]?.isWorking !== false || this.ports.lastWorkedMs(name) > this.#observedMs)
        this.#breakdowns.delete(name);
    this.#observedMs = nowMs;
    const exited: string[] = [];
    for (const [name, { isWorking, isCatchingUp, isAnswering }] of Object.entries(health.parts)) {
      const exits = this.#takeExits(name);
      if (isWorking) continue;
      const before = this.#breakdowns.get(name);
      const isStillFailing = before !== undefined && exits === 0 && !isCatchingUp && isAnswering !== undefined;
      this.#breakdowns.set(name, {
        ...(before ?? WORKING),
        failingMs: isStillFailing ? before.failingMs + passedMs : 0,
        crashes: isDiskFull(health) ? 0 : (before?.crashes ?? 0) + exits,
      });
      if (exits > 0 && isAnswering === false) exited.push(name);
    }
    return exited;
  }

  #forgetCrashes(name: string): void {
    this.#takeExits(name);
    this.#breakdowns.set(name, { ...this.#breakdowns.get(name)!, crashes: 0 });
  }

  #takeExits(name: string): number {
    const [before, now] = [this.#exits.get(name) ?? 0, this.ports.exitsOf(name)];
    this.#exits.set(name, now);
    return Math.max(0, now - before);
  }

  async #apply(name: string, repair: Repair, breakdown: Breakdown, { parts }: MemberHealth): Promise<void> {
    const action = repair === 'restart' ? 'restarting it' : 'copying its data again from the other nodes';
    this.ports.print(`Repairing ${partTitle(name)}, which ${parts[name]!.reason}: ${action}.`);
    const reset = { ...breakdown, failingMs: 0, crashes: 0 };
    this.#breakdowns.set(name, reset);
    await this.ports.repair(name, repair);
    this.#breakdowns.set(
      name,
      repair === 'restart' ? { ...reset, restarts: reset.restarts + 1 } : { ...reset, recopies: reset.recopies + 1 },
    );
  }
}

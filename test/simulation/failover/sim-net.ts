/**
 * The network between simulated machines, and their addresses. The kernel expires an address by itself, even while all
 * processes of the machine are frozen or dead.
 */
import { failoverTimings, ownerExpiryMs } from '../../../fleet/failover/failover-timings.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';

const DELAY_MAX_MS = 3;

export class SimNet {
  readonly #random: SeededRandom;
  /** Machines whose outgoing (`mute`) or incoming (`deaf`) traffic is dropped. */
  readonly mute = new Set<string>();
  readonly deaf = new Set<string>();
  /** Machines that have the rules of the store port. */
  readonly withRules = new Set<string>();
  /** Maps `address machine` to the time at which the kernel removes the address. */
  readonly #endsMs = new Map<string, number>();
  /** When each machine's kernel was paused, and when it resumed. */
  readonly #pausedMs = new Map<string, number>();
  readonly #resumedMs = new Map<string, number>();

  constructor(private readonly world: World) {
    this.#random = world.random('net');
  }

  isLinked(from: string, to: string): boolean {
    return from === to || !(this.mute.has(from) || this.deaf.has(to));
  }

  /** Runs `fn` in the receiver if the link is up and the receiver is alive. A frozen receiver runs it on resuming. */
  send(from: string, to: string, receiver: SimProcess, fn: () => void): void {
    if (this.isLinked(from, to)) receiver.clock.after(this.#random.next() * DELAY_MAX_MS, fn);
  }

  /** The kernel checks for expired addresses at most once a second. */
  renew(address: string, machine: string): void {
    const lateMs = this.#random.next() * failoverTimings.kernelLateMs;
    this.hold(address, machine, failoverTimings.addressLeaseMs + lateMs);
  }

  hold(address: string, machine: string, ms: number): void {
    this.#endsMs.set(`${address} ${machine}`, this.world.elapsedMs + ms);
  }

  openPort(machine: string, ms: number): void {
    this.hold('store', machine, ms);
    const open = [...this.withRules].filter((name) => this.has('store', name) && !this.mayBeOfThePast(name));
    if (open.length > 1) this.world.broken('the store port is open on one node at most', open.join(' and '));
  }

  /** Removes the rules of the store port, which closes it. */
  flush(machine: string): void {
    this.withRules.delete(machine);
    for (const key of this.#endsMs.keys())
      if (key.endsWith(` ${machine}`) && key !== `api ${machine}`) this.#endsMs.delete(key);
  }

  /** Pauses the machine like a virtual machine: its kernel clock stops too. */
  pause(machine: string): void {
    this.#pausedMs.set(machine, this.world.elapsedMs);
  }

  resume(machine: string): void {
    const sinceMs = this.#pausedMs.get(machine);
    if (sinceMs === undefined) return;
    const nowMs = this.world.elapsedMs;
    this.#pausedMs.delete(machine);
    this.#resumedMs.set(machine, nowMs);
    for (const [key, endMs] of this.#endsMs)
      if (key.endsWith(` ${machine}`)) this.#endsMs.set(key, endMs + nowMs - sinceMs);
  }

  /**
   * Whether the machine is paused or has just resumed, and so may hold an address that has moved to another machine.
   */
  mayBeOfThePast(machine: string): boolean {
    const resumedMs = this.#resumedMs.get(machine) ?? Number.NEGATIVE_INFINITY;
    return this.#pausedMs.has(machine) || this.world.elapsedMs - resumedMs < ownerExpiryMs;
  }

  drop(address: string, machine: string): void {
    this.#endsMs.delete(`${address} ${machine}`);
  }

  has(address: string, machine: string): boolean {
    const atMs = this.#pausedMs.get(machine) ?? this.world.elapsedMs;
    return (this.#endsMs.get(`${address} ${machine}`) ?? 0) > atMs;
  }

  /**
   * Returns the machine that receives traffic for the address: the local one if it holds the address, otherwise any
   * reachable holder.
   */
  ownerSeenFrom(place: string, address: string, machines: readonly string[]): string | undefined {
    const owners = machines.filter((name) => this.has(address, name));
    if (owners.includes(place)) return place;
    const heard = owners.filter((name) => this.isLinked(place, name) && this.isLinked(name, place));
    return heard.length === 0 ? undefined : this.#random.pick(heard);
  }
}

/**
 * Models the view that a majority of machines agrees on: a single value that is read and swapped atomically, unless the
 * request gets no response.
 */
import type { ReadView, ViewRegister } from '../../../fleet/failover/view-register.js';
import type { FleetView } from '../../../fleet/failover/view.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { World } from '../../../simulator/world/world.js';
import type { SimNet } from './sim-net.js';

const ANSWER_MAX_MS = 1_000;
const WAY_MAX_MS = 6;
/** The longest time without agreement after the election's leader is lost. */
const LEADERLESS_MAX_MS = 1_500;

export class SimVoter {
  #view: FleetView | undefined;
  #version = 0;
  #leaderlessUntilMs = 0;
  /** Called after a machine's vote has succeeded, before the machine gets the response. */
  onVote: ((machine: string) => void) | undefined;

  constructor(
    private readonly world: World,
    private readonly net: SimNet,
    private readonly machines: readonly string[],
    private readonly isAwake: (machine: string) => boolean,
  ) {}

  get view(): FleetView | undefined {
    return this.#view;
  }

  /** What `troupe store recover` does. */
  overwrite(view: FleetView): void {
    this.#tell(view, 'the operator');
    this.#view = view;
    this.#version++;
  }

  loseLeader(): void {
    const ms = this.world.random(`leader ${this.world.steps}`).next() * LEADERLESS_MAX_MS;
    this.#leaderlessUntilMs = this.world.elapsedMs + ms;
  }

  of(machine: string, life: SimProcess): ViewRegister {
    return {
      read: () => this.#ask(machine, life, (): ReadView => ({ view: this.#view, version: String(this.#version) })),
      swap: (version, view) =>
        this.#ask(machine, life, () => {
          if (version !== String(this.#version)) return false;
          this.#tell(view, machine);
          this.#view = view;
          this.#version++;
          this.onVote?.(machine);
          return true;
        }),
    };
  }

  #tell(view: FleetView, machine: string): void {
    if (view.number !== this.#view?.number) this.world.trace.add(`${machine} makes view ${JSON.stringify(view)}`);
  }

  /** A request may take effect even if no response arrives. */
  #ask<T>(machine: string, life: SimProcess, act: () => T): Promise<T> {
    const { nature } = this.world;
    const chance = this.world.random(`${machine} asks ${this.world.steps}`);
    return new Promise((resolve, reject) => {
      const timer = life.clock.after(ANSWER_MAX_MS, () => reject(new Error('the voter does not answer')));
      nature.clock.after(chance.next() * WAY_MAX_MS, () => {
        if (!this.#hasMajority(machine)) return;
        const answer = act();
        nature.clock.after(chance.next() * WAY_MAX_MS, () => {
          if (!this.#hasMajority(machine)) return;
          life.clock.after(0, () => {
            timer.cancel();
            resolve(answer);
          });
        });
      });
    });
  }

  #hasMajority(machine: string): boolean {
    if (this.world.elapsedMs < this.#leaderlessUntilMs) return false;
    const { net } = this;
    const hears = (one: string, other: string) => net.isLinked(one, other) && net.isLinked(other, one);
    const awake = this.machines.filter((name) => this.isAwake(name) && hears(machine, name));
    return awake.some((name) => this.machines.filter((other) => this.isAwake(other) && hears(name, other)).length >= 2);
  }
}

/**
 * Injects process faults: one at a time, at random or at a named point of the protocol, and in scenarios in which one
 * fault lasts long.
 */
import type { Phase } from '../hosts/host-faults.js';
import { hostNameOf } from '../hosts/host-faults.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { FullFault, FullPhase } from './full-faults.js';
import { freezeProcess, type FullHost } from './full-host.js';
import type { FullMachine } from './full-machine.js';
import type { FullWorld } from './full-world.js';

const ARMED_PHASES: readonly FullPhase[] = ['claim', 'claimed', 'sent', 'committed', 'award', 'bind', 'bound'];
/** The time from an award to its commit. */
const BIND_MS = 4;

interface Armed {
  readonly fault: 'crash' | 'freeze';
  readonly phase: FullPhase;
  countdown: number;
}

export class Accidents {
  readonly #chance: SeededRandom;
  #armed: Armed | undefined;
  #lastAwarded: FullHost | undefined;

  constructor(private readonly cluster: FullWorld) {
    this.#chance = cluster.world.random('accidents');
    cluster.onPhase = (life, phase) => this.#onPhase(life, phase);
    cluster.onAwarded = (host) => this.#onAwarded(host);
    cluster.onBound = () => this.#lastAwarded && this.#strike(this.#lastAwarded, 'bound');
  }

  disarm(): void {
    this.#armed = undefined;
  }

  /** Injects one random fault, immediately or at a chosen protocol step. */
  any(): void {
    const { cluster } = this;
    const chance = this.#chance;
    const host = chance.pick([...cluster.hosts.values()]);
    const machine = chance.pick([...cluster.machines.values()]);
    const dice = chance.next();
    if (dice < 0.08) this.#hurt('crash', host, 'idle');
    else if (dice < 0.16) this.#hurt('freeze', host, 'idle');
    else if (dice < 0.5) this.#arm();
    else if (dice < 0.58) this.hostOffBus(host, chance.next() * 6_000);
    else if (dice < 0.66) this.agentOffBus(machine, chance.next() * 8_000);
    else if (dice < 0.76) this.#agentCrash(machine);
    else if (dice < 0.82) void this.#agentRestart(machine);
    else if (dice < 0.88) this.#agentFreeze(machine);
    else if (dice < 0.92) this.#gatewayCrash();
    else if (dice < 0.96) this.storeRestart(chance.next() * 2_000, false);
    else this.#clockJump(host);
  }

  /**
   * Schedules a fault for a protocol step. A pending fault is not replaced, or rare steps would never be hit; it fires
   * at the step's next occurrence instead.
   */
  #arm(): void {
    const chance = this.#chance;
    if (this.#armed) this.#armed.countdown = 1;
    this.#armed ??= {
      fault: chance.pick(['crash', 'freeze']),
      phase: chance.pick(ARMED_PHASES),
      countdown: chance.between(1, 6),
    };
  }

  hostOffBus({ name }: FullHost, forMs: number): void {
    this.#count('host off the bus', `${name} for ${Math.round(forMs)} ms`);
    this.cluster.faults.offBus(name, forMs);
  }

  agentOffBus({ agentName }: FullMachine, forMs: number): void {
    this.#count('agent off the bus', `${agentName} for ${Math.round(forMs)} ms`);
    this.cluster.faults.offBus(agentName, forMs);
  }

  agentSlow({ agentName }: FullMachine, byMs: number, forMs: number): void {
    this.#count('agent slow', `${agentName} by ${Math.round(byMs)} ms`);
    this.cluster.faults.slow(agentName, byMs, forMs);
  }

  newsLost(forMs: number): void {
    this.#count('news of hosts lost', `${Math.round(forMs)} ms`);
    this.cluster.faults.loseNews(forMs);
  }

  storeRestart(awayMs: number, losesTail: boolean): void {
    if (this.cluster.server.isAway) return;
    this.#count(losesTail ? 'tail lost' : 'store restart', `${Math.round(awayMs)} ms`);
    this.cluster.server.restart(awayMs, losesTail);
  }

  async busAway(forMs: number): Promise<void> {
    const { faults, bus } = this.cluster;
    this.#count('bus away', `${Math.round(forMs)} ms`);
    faults.isBusAway = true;
    bus.connectionChanged(false);
    await this.cluster.sleep(forMs);
    faults.isBusAway = false;
    bus.connectionChanged(true);
  }

  #count(fault: FullFault, where: string, phase: FullPhase = 'idle'): void {
    this.cluster.faults.count(fault, phase, where);
  }

  #onPhase(life: SimProcess, phase: Phase): void {
    const host = this.cluster.hosts.get(hostNameOf(life));
    if (host?.life === life) this.#strike(host, phase as FullPhase);
  }

  #onAwarded(host: FullHost): void {
    this.#lastAwarded = host;
    this.#strike(host, 'award');
    const { life } = host;
    if (this.#armed?.phase !== 'bind') return;
    this.cluster.world.schedule(this.cluster.world.nature, this.#chance.next() * BIND_MS, () => {
      if (host.life === life) this.#strike(host, 'bind');
    });
  }

  #strike(host: FullHost, phase: FullPhase): void {
    const armed = this.#armed;
    if (armed?.phase !== phase || !host.life || --armed.countdown > 0) return;
    this.#armed = undefined;
    this.#hurt(armed.fault, host, phase);
  }

  #hurt(fault: 'crash' | 'freeze', host: FullHost, phase: FullPhase): void {
    const chance = this.#chance;
    if (!host.life || host.life.isFrozen) return;
    this.#count(fault, host.name, phase);
    if (fault === 'freeze') return host.freeze(chance.next() * chance.pick([300, 2_500, 7_000]));
    host.kill();
    this.#later(chance.next() * chance.pick([100, 6_000]), () => host.start());
  }

  #agentCrash(machine: FullMachine): void {
    if (!machine.hasAgent) return;
    this.#count('agent crash', machine.name);
    machine.crashAgent(this.#chance.chance(0.3));
    this.#later(this.#chance.next() * 5_000, () => machine.startAgent());
  }

  async #agentRestart(machine: FullMachine): Promise<void> {
    if (!machine.hasAgent || machine.agentLife?.isFrozen) return;
    this.#count('agent restart', machine.name);
    await machine.stopAgent();
    machine.startAgent();
  }

  #agentFreeze(machine: FullMachine): void {
    if (!machine.agentLife) return;
    this.#count('agent freeze', machine.name);
    freezeProcess(machine.agentLife, this.#chance.next() * 12_000);
  }

  #gatewayCrash(): void {
    const gateway = this.#chance.pick(this.cluster.gateways);
    this.#count('gateway crash', gateway.name);
    gateway.kill();
    this.#later(this.#chance.next() * 2_000, () => gateway.start());
  }

  #clockJump({ life, name }: FullHost): void {
    if (!life) return;
    this.#count('clock jump', name);
    life.clockOffsetMs += (this.#chance.next() - 0.5) * 7_200_000;
  }

  #later(ms: number, fn: () => void): void {
    this.cluster.world.schedule(this.cluster.world.nature, ms, fn);
  }
}

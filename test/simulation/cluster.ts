/** A simulated cluster: a disk, a control-plane process that can crash and restart, and nodes with their agents. */
import type { Bus } from '../../bus/bus.js';
import { SimulatedNetwork } from '../../node-agent/containers/simulated-network.js';
import type { LogEntry } from '../../runtime/snapshots/snapshot-store.js';
import { StatusError } from '../../schemas/errors.js';
import type { Pod } from '../../schemas/meta/object.js';
import { Auditor } from './auditor.js';
import { judged } from './controller-judge.js';
import { type FaultKind, Faults } from './faults.js';
import { PodIdentityAudit } from './pod-identity-audit.js';
import { RereadableStore } from './rereadable-store.js';
import {
  type ControlPlaneDependencies,
  type CrashPoint,
  SimControlPlane,
} from '../../simulator/cluster/sim-control-plane.js';
import { type MachineParts, SimMachine } from './sim-machine.js';
import type { SimProcess } from '../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../simulator/world/seeded-random.js';
import { SimBus } from '../../simulator/world/sim-bus.js';
import type { World } from '../../simulator/world/world.js';
import type { ConnectEngine } from '../../features/logs/engines/connect-engine.js';

/** The point at which the control-plane process will crash, and on which occurrence of that point. */
interface ArmedCrash {
  readonly point: 'step' | CrashPoint;
  countdown: number;
}

const kindOf: Record<ArmedCrash['point'], FaultKind> = {
  step: 'process crash',
  'before commit': 'crash in commit',
  'in commit': 'crash in commit',
  'before answer': 'crash before answer',
  'in start': 'crash in start',
};

export class Cluster {
  readonly auditor: Auditor;
  readonly faults: Faults;
  readonly places: PodIdentityAudit;
  readonly machines = new Map<string, SimMachine>();
  /** Connects the control plane to the engines of LogSinks. */
  connectEngine: ConnectEngine | undefined;
  /** Runs Helm for the control plane. */
  openHelmSession: ControlPlaneDependencies['openHelmSession'];
  startContainment: ControlPlaneDependencies['startContainment'];
  fastReplacement: ControlPlaneDependencies['fastReplacement'];
  wrapStore: ControlPlaneDependencies['wrapStore'];
  /** Undoes `wrapStore` for the auditor. It sees each entry as the disk has it. */
  unwrapEntry: (type: string, entry: LogEntry) => LogEntry = (_, entry) => entry;
  /** Called when a control-plane process begins to serve. */
  onServing: ((process: SimControlPlane) => void) | undefined;
  readonly #bus: SimBus;
  readonly #store: RereadableStore;
  readonly #operator: SimProcess;
  readonly #random: SeededRandom;
  readonly #network = new SimulatedNetwork();
  #current: SimControlPlane | undefined;
  #isServing = false;
  #armed: ArmedCrash | undefined;
  #lives = 0;
  #machinesMade = 0;

  constructor(readonly world: World) {
    this.auditor = new Auditor(world);
    this.faults = new Faults(world);
    this.places = new PodIdentityAudit(world, (key) => this.auditor.history.current('pods').get(key)?.object as Pod);
    this.#bus = new SimBus(this.faults);
    this.#operator = world.life('operator');
    this.#random = world.random('operator');
    const { clock, turn } = world.life('disk');
    const onDurable: Auditor['durable'] = (type, entries) =>
      this.auditor.durable(
        type,
        entries.map((entry) => this.unwrapEntry(type, entry)),
      );
    this.#store = new RereadableStore({ clock, turn, incarnation: 'disk', faults: this.faults, onDurable });
    world.beforeStep = (life) => {
      if (life === this.#current?.life) this.#diesAt('step');
    };
  }

  /** The control plane, once it answers requests. */
  get serving(): SimControlPlane | undefined {
    return this.#isServing ? this.#current : undefined;
  }

  /** Connects a process that is not one of `machines`. */
  busOf(life: SimProcess): Bus {
    return this.#bus.of(life);
  }

  get hasProcess(): boolean {
    return this.#current !== undefined;
  }

  /** Starts the control plane's process. */
  begin(): void {
    if (this.#current) return;
    const life = this.world.life(`control-plane#${++this.#lives}`);
    if (this.#lives > 1) this.#store.reopen(life.name);
    const diesAt = (point: CrashPoint) => this.#diesAt(point);
    const process = new SimControlPlane({
      life,
      bus: this.#bus,
      store: this.#store,
      diesAt,
      wrapController: (controller, caches) => judged(controller, caches, this.world),
      wrapStore: this.wrapStore,
      connectEngine: this.connectEngine,
      openHelmSession: this.openHelmSession,
      startContainment: this.startContainment,
      fastReplacement: this.fastReplacement,
      onUnknown: () => this.#die('flush failed'),
      isDiskBroken: () => this.faults.isDiskBroken,
    });
    this.#current = process;
    this.world.trace.add(`${life.name} begins`);
    process.start().then(
      () => this.#serves(process),
      (error: Error) => this.#failedToStart(process, error),
    );
  }

  #serves(process: SimControlPlane): void {
    if (this.#current !== process) return;
    this.#isServing = true;
    this.world.trace.add(`${process.life.name} serves`);
    this.onServing?.(process);
  }

  /** A full disk is a valid reason to exit and be restarted. Any other error is a bug. */
  #failedToStart(process: SimControlPlane, error: Error): void {
    if (this.#current !== process) return;
    if (!(error instanceof StatusError) || error.code < 500) return this.world.fail(error);
    this.world.trace.add(`${process.life.name} could not start: ${error.message}`);
    this.#end();
  }

  /** Makes the process crash the `countdown`-th time it reaches `point`. */
  arm(point: ArmedCrash['point'], countdown: number): void {
    this.#armed = { point, countdown };
  }

  crash(): void {
    this.#die('process crash');
  }

  disarm(): void {
    this.#armed = undefined;
  }

  #diesAt(point: ArmedCrash['point']): boolean {
    const armed = this.#armed;
    if (armed?.point !== point || --armed.countdown > 0) return false;
    this.#armed = undefined;
    this.#die(kindOf[point]);
    return true;
  }

  #die(kind: FaultKind): void {
    this.faults.count(kind);
    this.#end();
  }

  /** Kills the process, losing unflushed writes, and restarts it after a delay. */
  #end(): void {
    const process = this.#current;
    if (!process) return;
    this.#current = undefined;
    this.#isServing = false;
    this.faults.isDiskBroken = false;
    const lost = this.#store.crash();
    process.life.kill();
    this.world.trace.add(`${process.life.name} ends, ${lost} batches lost`);
    this.#operator.clock.after(10 + this.#random.next() * this.#random.pick([50, 1_000, 8_000]), () => this.begin());
  }

  addMachine(parts?: MachineParts): SimMachine {
    const number = ++this.#machinesMade;
    const name = `node-${number}`;
    const machine = new SimMachine(name, this.world, this.#bus, this.#network, `10.0.0.${number}`, parts);
    machine.onEvicted = (pod) => this.faults.count('evicted for its disk', `${pod} on ${name}`);
    this.machines.set(machine.name, machine);
    machine.runtime.watch((event) => this.places.seen(machine.name, event));
    machine.startAgent();
    return machine;
  }

  /** Destroys the machine permanently. Its Node object must be deleted separately. */
  loseMachine(name: string): void {
    this.machines.get(name)?.destroy();
    this.machines.delete(name);
    this.places.lost(name);
    this.faults.count('node lost', name);
  }
}

/**
 * Runs controllers as shards, so that each runs only on the host that owns its shard. Every start creates a new
 * instance, which keeps no state from earlier ones and reconciles all its objects once.
 */
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { Controller } from '../reconcile/controller.js';
import type { ControllerShard } from '../reconcile/controller-shard.js';
import { NamespaceShard } from '../reconcile/namespace-shard.js';
import type { ShardServer } from '../shards/shard-server.js';
import { controllerType } from '../snapshots/slots.js';
import type { Transitions } from './transitions.js';

/** The running controllers of one shard. */
export interface RunningController {
  /** May take as long as the controllers' views need to load. */
  start(): Promise<void>;
  stop(): void;
  /** Returns statistics for admin reports. */
  stats?(): readonly ControllerStats[];
}

export interface ControllerStats {
  readonly name: string;
  /** The number of keys in the work queue. */
  readonly depth: number;
  readonly runs: number;
  readonly lastError: string | undefined;
}

export interface ControllerHostDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** All controller shards in the cluster. */
  readonly shards: readonly ControllerShard[];
  /** Wraps newly created controllers without starting them. */
  readonly run: (controllers: readonly Controller[], shard?: NamespaceShard) => RunningController;
  /** Returns a controller's current number of shards. The default is 1. */
  readonly slotsOf?: (type: string) => number;
  readonly transitions?: Transitions;
}

const restartMs = 1_000;

export class ControllerHost implements ShardServer {
  readonly types: readonly string[];
  readonly #shards: ReadonlyMap<string, ControllerShard>;
  /** By type, then by slot. */
  readonly #running: ReadonlyMap<string, Map<number, RunningController>>;
  readonly #restarts = new Map<string, number>();
  #isStopped = false;

  constructor(private readonly dependencies: ControllerHostDependencies) {
    this.#shards = new Map(dependencies.shards.map((shard) => [controllerType(shard.name), shard]));
    this.types = [...this.#shards.keys()];
    this.#running = new Map(this.types.map((type) => [type, new Map()]));
  }

  /** The names of the controllers that have a shard on this host. */
  get running(): string[] {
    return this.types.filter((type) => this.slots(type).length > 0).map((type) => this.#shards.get(type)!.name);
  }

  /** Returns the slots of a controller that run on this host. */
  slots(type: string): number[] {
    return [...(this.#running.get(type)?.keys() ?? [])];
  }

  /** Returns statistics for the controllers of one shard, or none if this host does not own it. */
  stats(type: string, slot = this.slots(type)[0] ?? 0): readonly ControllerStats[] {
    return this.#running.get(type)?.get(slot)?.stats?.() ?? [];
  }

  /** Returns the number of a shard's restarts since this process started. */
  restartCount(type: string, slot = 0): number {
    return this.#restarts.get(`${type}#${slot}`) ?? 0;
  }

  #countRestart(type: string, slot: number): void {
    this.#restarts.set(`${type}#${slot}`, this.restartCount(type, slot) + 1);
  }

  /**
   * Replaces the running instances with new ones. Returns false if none is running here. `name` is the member of the
   * shard that the transitions name.
   */
  restart(type: string, name: string): boolean {
    const slots = this.slots(type);
    if (slots.length === 0) return false;
    const { transitions } = this.dependencies;
    transitions?.record(name, 'killed');
    for (const slot of slots) this.#countRestart(type, slot);
    void Promise.all(slots.map((slot) => this.#start(type, slot))).then((started) => {
      if (started.every(Boolean)) transitions?.record(name, 'restarted');
    });
    return true;
  }

  /** Starts all controllers, one by one, for a process that is the only host. Stops early if the host is stopped. */
  async startAll(): Promise<void> {
    for (const type of this.types) if (!this.#isStopped) await this.#start(type, 0);
  }

  /** Without `tokens`, starts the controller's first shard. */
  async open(type: string, tokens?: ReadonlyMap<number, unknown>): Promise<void> {
    for (const slot of tokens?.keys() ?? [0]) void this.#start(type, slot);
  }

  /** Resolves with false if the start failed. It is then retried. */
  async #start(type: string, slot: number): Promise<boolean> {
    this.drop(type, slot);
    const { name, create } = this.#shards.get(type)!;
    const count = this.dependencies.slotsOf?.(type) ?? 1;
    const controller = this.dependencies.run(create(), count > 1 ? new NamespaceShard(slot, count) : undefined);
    const running = this.#running.get(type)!.set(slot, controller);
    try {
      await controller.start();
      if (running.get(slot) !== controller) controller.stop(); // The shard was dropped during the start.
      return true;
    } catch (error) {
      if (running.get(slot) !== controller) return false;
      this.dependencies.transitions?.record(name, 'failed', (error as Error).message);
      this.dependencies.logger.warn(
        { controller: name, error: (error as Error).message },
        'failed to start controller',
      );
      controller.stop();
      this.#countRestart(type, slot);
      this.dependencies.clock.after(restartMs, () => {
        if (running.get(slot) !== controller) return;
        running.delete(slot);
        void this.#start(type, slot).then((isStarted) => {
          if (isStarted) this.dependencies.transitions?.record(name, 'restarted');
        });
      });
      return false;
    }
  }

  drop(type: string, slot = 0): void {
    const controller = this.#running.get(type)?.get(slot);
    this.#running.get(type)?.delete(slot);
    controller?.stop();
  }

  /** Stops the controller without waiting. No work is lost, because its successor reconciles everything. */
  async drain(type: string, slot = 0): Promise<void> {
    this.drop(type, slot);
  }

  stop(): void {
    this.#isStopped = true;
    for (const type of this.types) for (const slot of this.slots(type)) this.drop(type, slot);
  }
}

/**
 * Runs controllers as shards, so that each runs only on the host that owns its shard. Every start creates a new
 * instance, which keeps no state from earlier ones and reconciles all its objects once.
 */
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { Controller } from '../reconcile/controller.js';
import type { ControllerShard } from '../reconcile/controller-shard.js';
import type { ShardServer } from '../shards/shard-server.js';
import { controllerType } from '../snapshots/slots.js';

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
  readonly run: (controllers: readonly Controller[]) => RunningController;
}

const restartMs = 1_000;

export class ControllerHost implements ShardServer {
  readonly types: readonly string[];
  readonly #shards: ReadonlyMap<string, ControllerShard>;
  readonly #running = new Map<string, RunningController>();
  readonly #restarts = new Map<string, number>();

  constructor(private readonly dependencies: ControllerHostDependencies) {
    this.#shards = new Map(dependencies.shards.map((shard) => [controllerType(shard.name), shard]));
    this.types = [...this.#shards.keys()];
  }

  /** The names of the controller shards that run on this host. */
  get running(): string[] {
    return [...this.#running.keys()].map((type) => this.#shards.get(type)!.name);
  }

  /** Returns statistics for the controllers of one shard, or none if this host does not own it. */
  stats(type: string): readonly ControllerStats[] {
    return this.#running.get(type)?.stats?.() ?? [];
  }

  /** Returns the number of restarts since this process started. */
  restartCount(type: string): number {
    return this.#restarts.get(type) ?? 0;
  }

  /** Replaces the running instance with a new one. Returns false if none is running here. */
  restart(type: string): boolean {
    if (!this.#running.has(type)) return false;
    this.#restarts.set(type, this.restartCount(type) + 1);
    this.drop(type);
    void this.#start(type);
    return true;
  }

  async open(type: string): Promise<void> {
    this.drop(type);
    void this.#start(type);
  }

  async #start(type: string): Promise<void> {
    const { name, create } = this.#shards.get(type)!;
    const controller = this.dependencies.run(create());
    this.#running.set(type, controller);
    try {
      await controller.start();
      if (this.#running.get(type) !== controller) controller.stop(); // The shard was dropped during the start.
    } catch (error) {
      if (this.#running.get(type) !== controller) return;
      this.dependencies.logger.warn(
        { controller: name, error: (error as Error).message },
        'failed to start controller',
      );
      controller.stop();
      this.#restarts.set(type, this.restartCount(type) + 1);
      this.dependencies.clock.after(restartMs, () => {
        if (this.#running.get(type) === controller) void this.#start(type);
      });
    }
  }

  drop(type: string): void {
    const controller = this.#running.get(type);
    this.#running.delete(type);
    controller?.stop();
  }

  /** Stops the controller without waiting. No work is lost, because its successor reconciles everything. */
  async drain(type: string): Promise<void> {
    this.drop(type);
  }

  stop(): void {
    for (const type of this.types) this.drop(type);
  }
}

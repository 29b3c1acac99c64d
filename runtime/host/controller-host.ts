/**
 * Runs controllers as shards, so that each runs only on the host that owns its shard. Every start creates a new
 * instance, which keeps no state from earlier ones and reconciles all its objects once. The controllers of a shard
 * start, fail and restart separately, unless they share state.
 */
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { Controller } from '../reconcile/controller.js';
import type { ControllerShard } from '../reconcile/controller-shard.js';
import { NamespaceShard } from '../reconcile/namespace-shard.js';
import type { ShardServer } from '../shards/shard-server.js';
import { controllerType } from '../snapshots/slots.js';
import type { Transitions } from './transitions.js';

/** A running controller, or several that share state. */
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
  /** Those of them that are not delayed. */
  readonly backlog: number;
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

type Group = ControllerShard['groups'][number];

const restartMs = 1_000;

const byType = (shards: readonly ControllerShard[]): ReadonlyMap<string, ControllerShard> =>
  new Map(shards.map((shard) => [controllerType(shard.name), shard]));

export class ControllerHost implements ShardServer {
  readonly #shards: ReadonlyMap<string, ControllerShard>;
  /** By type, then by slot. */
  readonly #running: ReadonlyMap<string, Map<number, Map<Group, RunningController>>>;
  readonly #restarts = new Map<string, number>();
  #isStopped = false;

  constructor(private readonly dependencies: ControllerHostDependencies) {
    this.#shards = byType(dependencies.shards);
    this.#running = new Map([...this.#shards.keys()].map((type) => [type, new Map()]));
  }

  get types(): readonly string[] {
    return [...this.#shards.keys()];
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
    return [...(this.#running.get(type)?.get(slot)?.values() ?? [])].flatMap((running) => running.stats?.() ?? []);
  }

  /** Returns the number of a controller's restarts since this process started. */
  restartCount(name: string, slot = 0): number {
    return this.#restarts.get(`${name}#${slot}`) ?? 0;
  }

  #countRestart(group: Group, slot: number): void {
    for (const name of group) this.#restarts.set(`${name}#${slot}`, this.restartCount(name, slot) + 1);
  }

  /** Replaces the running instances of one controller of a shard. Returns false if none is running here. */
  restart(type: string, name: string): boolean {
    const slots = this.slots(type);
    const group = this.#shards.get(type)?.groups.find((names) => names.includes(name));
    if (slots.length === 0 || !group) return false;
    const { transitions } = this.dependencies;
    transitions?.record(name, 'killed');
    for (const slot of slots) this.#countRestart(group, slot);
    void Promise.all(slots.map((slot) => this.#start(type, slot, group))).then((started) => {
      if (started.every(Boolean)) transitions?.record(name, 'restarted');
    });
    return true;
  }

  /** Starts all shards, one by one, for a process that is the only host. Stops early if the host is stopped. */
  async startAll(): Promise<void> {
    for (const type of this.types) if (!this.#isStopped) await this.#startShard(type, 0);
  }

  /** Without `tokens`, starts the controller's first shard. */
  async open(type: string, tokens?: ReadonlyMap<number, unknown>): Promise<void> {
    for (const slot of tokens?.keys() ?? [0]) void this.#startShard(type, slot);
  }

  async #startShard(type: string, slot: number): Promise<void> {
    this.drop(type, slot);
    this.#running.get(type)!.set(slot, new Map());
    await Promise.all(this.#shards.get(type)!.groups.map((group) => this.#start(type, slot, group)));
  }

  /** The shard must be running. Resolves with false if the start failed. It is then retried. */
  async #start(type: string, slot: number, group: Group): Promise<boolean> {
    const { run, slotsOf, transitions, logger, clock } = this.dependencies;
    const running = this.#running.get(type)!.get(slot)!;
    running.get(group)?.stop();
    const count = slotsOf?.(type) ?? 1;
    const created = this.#shards.get(type)!.create();
    const members = created.filter(({ name }) => group.includes(name));
    const controller = run(members, count > 1 ? new NamespaceShard(slot, count) : undefined);
    running.set(group, controller);
    const isCurrent = (): boolean => running.get(group) === controller;
    try {
      await controller.start();
      if (!isCurrent()) controller.stop(); // It was dropped or replaced during the start.
      return true;
    } catch (error) {
      controller.stop();
      if (!isCurrent()) return false;
      const name = group[0]!;
      transitions?.record(name, 'failed', (error as Error).message);
      logger.warn({ controller: name, error: (error as Error).message }, 'failed to start controller');
      this.#countRestart(group, slot);
      clock.after(restartMs, () => {
        if (!isCurrent()) return;
        running.delete(group);
        void this.#start(type, slot, group).then((isStarted) => {
          if (isStarted) transitions?.record(name, 'restarted');
        });
      });
      return false;
    }
  }

  drop(type: string, slot = 0): void {
    const running = this.#running.get(type)?.get(slot);
    this.#running.get(type)?.delete(slot);
    for (const controller of running?.values() ?? []) controller.stop();
    running?.clear();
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

/** A hub's disk and its control-plane process, which can crash, stay down and be restored from a backup. */
import { type MemoryBackup, MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import type { LogEntry } from '../../../runtime/snapshots/snapshot-store.js';
import { StatusError } from '../../../schemas/errors.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { Faults } from '../faults.js';
import { Committed } from '../../../simulator/cluster/history.js';
import { judged } from '../controller-judge.js';
import { type CrashPoint, SimControlPlane } from '../../../simulator/cluster/sim-control-plane.js';
import { SimBus } from '../../../simulator/world/sim-bus.js';
import type { World } from '../../../simulator/world/world.js';

type Objects = Map<string, KubeObject>;

export interface HubBackup {
  readonly store: MemoryBackup;
  readonly objects: ReadonlyMap<string, Objects>;
}

const copyOf = (objects: ReadonlyMap<string, Objects>) =>
  new Map([...objects].map(([type, all]) => [type, new Map(all)]));

export class SimHub {
  readonly faults: Faults;
  readonly bus: SimBus;
  commits = 0;
  /** Called with each durable commit. `object` is undefined for a deletion. */
  readonly onCommit: ((type: string, object: KubeObject | undefined, before: KubeObject | undefined) => void)[] = [];
  readonly onServing: ((process: SimControlPlane) => void)[] = [];
  serving: SimControlPlane | undefined;
  readonly #store: MemoryStore;
  #objects = new Map<string, Objects>();
  #current: SimControlPlane | undefined;
  #armed: { readonly point: CrashPoint; countdown: number } | undefined;
  #lives = 0;
  /** The minute of the clock that the store's generation has reached. Each start advances it by at least one. */
  #generationMinute = 0;

  constructor(readonly world: World) {
    this.faults = new Faults(world);
    this.bus = new SimBus(this.faults);
    const { clock, turn } = world.life('disk');
    const onDurable = (type: string, entries: readonly LogEntry[]) =>
      entries.forEach((entry) => this.#record(type, entry));
    this.#store = new MemoryStore({ clock, turn, incarnation: 'disk', faults: this.faults, onDurable });
    this.#begin();
  }

  /** The durable objects of a type. */
  all(type: string): KubeObject[] {
    return [...(this.#objects.get(type)?.values() ?? [])];
  }

  get(type: string, key: string): KubeObject | undefined {
    return this.#objects.get(type)?.get(key);
  }

  backup(): HubBackup {
    return { store: this.#store.backup(), objects: copyOf(this.#objects) };
  }

  /** How long a restore must wait, so that the clock gives the store a generation that it has never had. */
  get restoreDelayMs(): number {
    return (this.#generationMinute + 1) * 60_000 - this.world.nature.clock.now() + 1_000;
  }

  /** Makes the process crash the `countdown`-th time it reaches `point`. */
  arm(point: CrashPoint, countdown: number): void {
    this.#armed = { point, countdown };
  }

  disarm(): void {
    this.#armed = undefined;
  }

  /** Kills the process, and starts another after `downMs`. Does nothing while the hub is down. */
  crash(downMs = 1_000, backup?: HubBackup): void {
    const process = this.#current;
    if (!process) return;
    this.#current = this.serving = undefined;
    this.faults.isDiskBroken = false;
    this.#store.crash();
    process.life.kill();
    if (backup) {
      this.#store.restore(backup.store, 'backup');
      this.#objects = copyOf(backup.objects);
    }
    this.world.trace.add(`${process.life.name} ends${backup ? ', and its store is restored' : ''}`);
    this.world.nature.clock.after(downMs, () => this.#begin());
  }

  #begin(): void {
    const life = this.world.life(`hub#${++this.#lives}`);
    this.#generationMinute = Math.max(this.#generationMinute + 1, Math.floor(life.clock.now() / 60_000));
    if (this.#lives > 1) this.#store.reopen(life.name);
    const process = new SimControlPlane({
      life,
      wrapController: (controller, caches) => judged(controller, caches, life.world),
      bus: this.bus,
      store: this.#store,
      diesAt: (point) => this.#diesAt(point),
      onUnknown: () => this.crash(),
      isDiskBroken: () => this.faults.isDiskBroken,
    });
    this.#current = process;
    const serve = () => {
      this.serving = process;
      for (const listener of this.onServing) listener(process);
    };
    const fail = (error: Error) =>
      error instanceof StatusError && error.code >= 500 ? this.crash() : this.world.fail(error);
    const ifCurrent = (act: () => void) => this.#current === process && act();
    process.start().then(
      () => ifCurrent(serve),
      (error: Error) => ifCurrent(() => fail(error)),
    );
  }

  #diesAt(point: CrashPoint): boolean {
    if (this.#armed?.point !== point || --this.#armed.countdown > 0) return false;
    this.#armed = undefined;
    this.faults.count('crash in commit');
    this.crash();
    return true;
  }

  #record(type: string, entry: LogEntry): void {
    if (entry.key === undefined) return;
    this.commits++;
    const objects = this.#objects.get(type) ?? new Map<string, KubeObject>();
    const before = objects.get(entry.key);
    const object = entry.kind === 'put' ? new Committed(type, entry, 0, undefined).object : undefined;
    if (object) this.#objects.set(type, objects.set(entry.key, object));
    else objects.delete(entry.key);
    const { metadata: _, ...content } = object ?? {};
    if (!type.includes('rbac')) this.world.trace.add(`${type} ${entry.kind} ${entry.key} ${JSON.stringify(content)}`);
    for (const listener of this.onCommit) listener(type, object, before);
  }
}

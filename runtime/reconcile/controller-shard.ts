/** The controllers that run in one shard. The shard takes its name and its home from them. */
import type { Controller } from './controller.js';
import { assert } from '../process/assert.js';

export class ControllerShard {
  /** The name of the first controller. */
  readonly name: string;
  readonly home: string | undefined;
  /** The names of the controllers that start, fail and restart together. */
  readonly groups: readonly (readonly string[])[];

  /**
   * `create` returns new, unstarted controllers, usually one. It is called for each start of one of them, so
   * constructors must have no effects. `isByNamespace` lets several instances run, each for its own namespaces: the
   * controllers' keys are then `namespace/name`, and reconciling one reads no pod of another namespace.
   */
  constructor(
    readonly create: () => readonly [Controller, ...Controller[]],
    readonly isByNamespace = false,
    sharesState = false,
  ) {
    const [first, ...others] = create();
    this.name = first.name;
    this.home = first.home;
    for (const other of others)
      assert(other.home === first.home, `${other.name} must have the same home as ${first.name}`);
    const names = [...new Set([first, ...others].map(({ name }) => name))];
    this.groups = sharesState ? [names] : names.map((name) => [name]);
  }

  /** Returns a shard for each group. Shards by namespace stay whole, because those of one number share a host anyway. */
  split(): readonly ControllerShard[] {
    if (this.isByNamespace || this.groups.length === 1) return [this];
    const createOnly = (group: readonly string[]) => () =>
      this.create().filter(({ name }) => group.includes(name)) as [Controller, ...Controller[]];
    return this.groups.map((group) => new ControllerShard(createOnly(group)));
  }

  /** For controllers that `create` gives a common object. */
  static sharingState(create: ControllerShard['create']): ControllerShard {
    return new ControllerShard(create, false, true);
  }
}

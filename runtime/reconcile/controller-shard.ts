/** The controllers that run in one shard. The shard takes its name and its home from them. */
import type { Controller } from './controller.js';
import { assert } from '../process/assert.js';

export class ControllerShard {
  /** The name of the first controller. */
  readonly name: string;
  readonly home: string | undefined;

  /**
   * `create` returns new, unstarted controllers, usually one. Controllers that share state are returned together, so
   * that they run and restart together. `isByNamespace` lets several instances run, each for its own namespaces: the
   * controllers' keys are then `namespace/name`, and reconciling one reads no pod of another namespace.
   */
  constructor(
    readonly create: () => readonly [Controller, ...Controller[]],
    readonly isByNamespace = false,
  ) {
    const [first, ...others] = create();
    this.name = first.name;
    this.home = first.home;
    for (const other of others)
      assert(other.home === first.home, `${other.name} must have the same home as ${first.name}`);
  }
}

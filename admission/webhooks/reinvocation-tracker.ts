/**
 * Implements `reinvocationPolicy: IfNeeded`. The second round calls again those webhooks or policies whose object
 * changed after their first call.
 */
import { cloneJson } from '../../schemas/meta/clone.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../schemas/meta/object.js';

export class ReinvocationTracker {
  /** Those to call again if the object changes. */
  readonly #called = new Set<string>();
  readonly #due = new Set<string>();
  #left: unknown;

  /** Starts the second round. Other plugins may have changed the first round's result. */
  begin(object: KubeObject | undefined): void {
    if (this.#called.size > 0 && !deepEqual(object, this.#left)) this.changed();
  }

  /** Keeps a copy, because other plugins mutate new objects in place. */
  finish(object: KubeObject | undefined): void {
    if (this.#called.size > 0) this.#left = cloneJson(object);
  }

  isDue(id: string): boolean {
    return this.#due.has(id);
  }

  called(id: string): void {
    this.#called.add(id);
  }

  /** Records a mutation by a webhook or another plugin. */
  changed(): void {
    for (const id of this.#called) this.#due.add(id);
    this.#called.clear();
  }
}

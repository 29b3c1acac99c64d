/**
 * The ConfigMaps and Secrets that one node's pods reference. The agent may read these, and is notified when one of them
 * changes.
 */
import type { ConfigKind } from '../../schemas/messages/config-reads.js';
import type { ConfigWatch } from './config-watch.js';

export class ReferencedConfig {
  /** The number of pods that reference each `<kind>/<namespace>/<name>`. */
  readonly #counts = new Map<string, number>();
  readonly #followed = new Set<string>();

  constructor(
    private readonly watch: ConfigWatch,
    private readonly onChange: (mention: string) => void,
  ) {}

  has(kind: ConfigKind, namespace: string, name: string): boolean {
    return this.#counts.has(`${kind}/${namespace}/${name}`);
  }

  add(mentions: Iterable<string>): void {
    for (const mention of mentions) {
      const count = this.#counts.get(mention) ?? 0;
      if (count === 0) this.watch.add(mention, this.onChange);
      this.#counts.set(mention, count + 1);
    }
  }

  remove(mentions: Iterable<string>): void {
    for (const mention of mentions) {
      const count = this.#counts.get(mention) ?? 0;
      if (count > 1) this.#counts.set(mention, count - 1);
      else this.#drop(mention);
    }
  }

  /** Notifies the agent of changes even though no pod references the object. Idempotent. */
  follow(mention: string): void {
    this.#followed.add(mention);
    this.watch.add(mention, this.onChange);
  }

  stop(): void {
    for (const mention of this.#followed) this.watch.remove(mention, this.onChange);
    this.#followed.clear();
    for (const mention of this.#counts.keys()) this.#drop(mention);
  }

  #drop(mention: string): void {
    this.#counts.delete(mention);
    if (!this.#followed.has(mention)) this.watch.remove(mention, this.onChange);
  }
}

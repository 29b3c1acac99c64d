/** Records when pods are bound, as seen in the process's cache, which is updated after the commit is on disk. */
import type { ResourceCache } from '../../runtime/views/resource-cache.js';

const STUCK_MS = 60_000;

export class Bindings {
  /** Maps namespace/name to a performance.now() timestamp. */
  readonly boundAtMs = new Map<string, number>();
  readonly #perNamespace = new Map<string, number>();
  #wanted: { namespace: string; count: number; done: () => void } | undefined;

  constructor(cache: ResourceCache) {
    cache.subscribe((changes) => {
      const now = performance.now();
      for (const { kind, key, entry } of changes) {
        if (kind === 'deleted' || !entry?.fields?.['spec.nodeName'] || this.boundAtMs.has(key)) continue;
        this.boundAtMs.set(key, now);
        const { namespace = '' } = entry;
        this.#perNamespace.set(namespace, this.bound(namespace) + 1);
      }
      this.#look();
    });
  }

  /** Returns the total number of pods bound so far in the namespace. */
  bound(namespace: string): number {
    return this.#perNamespace.get(namespace) ?? 0;
  }

  /**
   * Resolves when a total of `count` pods have been bound in the namespace. Rejects after a minute without progress.
   * Supports one caller at a time.
   */
  until(namespace: string, count: number): Promise<void> {
    return new Promise((resolve, reject) => {
      let before = -1;
      const timer = setInterval(() => {
        const bound = this.bound(namespace);
        if (bound === before)
          reject(new Error(`scheduling stalled with ${bound} of ${count} pods in ${namespace} bound`));
        before = bound;
      }, STUCK_MS);
      const done = () => {
        clearInterval(timer);
        resolve();
      };
      this.#wanted = { namespace, count, done };
      this.#look();
    });
  }

  #look(): void {
    if (this.#wanted && this.bound(this.#wanted.namespace) >= this.#wanted.count) {
      this.#wanted.done();
      this.#wanted = undefined;
    }
  }
}

/** When pods were bound: as the process's cache shows it, which is after the commit is on the disk. */
import type { ResourceCache } from '../../runtime/views/resource-cache.js';

const STUCK_MS = 60_000;

export class Bindings {
  /** By namespace/name; ms of performance.now(). */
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

  /** How many have ever been bound there. */
  bound(namespace: string): number {
    return this.#perNamespace.get(namespace) ?? 0;
  }

  /** Resolves when so many pods of the namespace have ever been bound. Rejects where none was for a minute. One at a time. */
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

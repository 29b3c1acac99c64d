/**
 * Reads the API objects behind a node's volumes. A node in a site does not poll its volumes, so it is notified once when
 * any object that it has read changes. It then reads all its volumes again, which renews the watch.
 */
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import { SparseSet } from '../../schemas/meta/sparse.js';
import { type ConfigWatch, type WatchedKind, watchedTypes } from './config-watch.js';
import type { NodeSites } from './sites/node-sites.js';

/** Deleted pods leave keys behind until the next change. This is more than the volumes of a node's pods need. */
const KEYS_MAX = 4_096;

export class VolumeObjects {
  /** `<kind>/<key>` of each object that was read since the last notification. */
  readonly #watched = new SparseSet<string>();
  #isStopped = false;

  constructor(
    private readonly self: ActorContext,
    private readonly deps: { readonly configs: ConfigWatch; readonly sites: NodeSites },
    private readonly notify: () => void,
  ) {}

  async read<T extends KubeObject>(kind: WatchedKind, key: ObjectKey): Promise<T | undefined> {
    const { configs, sites } = this.deps;
    if (sites.get(this.self.name) && !this.#isStopped) {
      if (this.#watched.size >= KEYS_MAX) this.#onChange();
      this.#watched.add(`${kind}/${key}`);
      configs.add(`${kind}/${key}`, this.#onChange);
      await configs.watch(kind);
    }
    return (await this.self.client.read(watchedTypes[kind], key))?.object as T | undefined;
  }

  stop(): void {
    this.#isStopped = true;
    this.#unwatch();
  }

  readonly #onChange = (): void => {
    this.#unwatch();
    this.notify();
  };

  #unwatch(): void {
    for (const key of this.#watched) this.deps.configs.remove(key, this.#onChange);
    this.#watched.clear();
  }
}

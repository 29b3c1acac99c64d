/** Looks up the site settings of nodes in one process. Sites are loaded only once a node has the site label. */
import type { ChangeEvent } from '../../../runtime/views/change.js';
import type { ResourceCache, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { customResourceDefinition } from '../../../schemas/custom/custom-resource-definition.js';
import { SITE_LABEL, SITE_TYPE, type Site, type SiteSettings, siteSettings } from '../../../schemas/sites/site.js';

/** Called with the name of a node whose site or settings have changed. */
type Listener = (node: string) => void;

export class NodeSites {
  /** The site of each node that has one. */
  readonly #siteByNode = new Map<string, string>();
  /** The settings of each existing Site. */
  readonly #settings = new Map<string, SiteSettings>();
  readonly #listeners = new Set<Listener>();
  #nodes: Promise<ResourceCache> | undefined;
  #definitions: Promise<ResourceCache> | undefined;
  #sites: ResourceCache | undefined;

  constructor(private readonly caches: ResourceCaches) {}

  /** Loads what `get` needs. Idempotent. Rejects while the store is unavailable; the next call retries. */
  async load(): Promise<void> {
    await (this.#nodes ??= this.#followNodes());
    if (this.#siteByNode.size > 0) await this.#loadSites();
  }

  /**
   * Returns the settings of the node's site, or undefined if it has none. A Site that does not exist has the defaults.
   * Call after `load()`.
   */
  get(node: string): SiteSettings | undefined {
    const name = this.#siteByNode.get(node);
    return name === undefined ? undefined : (this.#settings.get(name) ?? siteSettings(name));
  }

  /** Like `get`, but reflects everything that was committed before the call. Throws ServiceUnavailableError. */
  async fresh(node: string): Promise<SiteSettings | undefined> {
    await (await (this.#nodes ??= this.#followNodes())).fresh();
    if (!this.#siteByNode.has(node)) return undefined;
    await this.#loadSites();
    if (this.#sites === this.caches.loaded(SITE_TYPE)) await this.#sites?.fresh();
    return this.get(node);
  }

  /** Returns a function that removes the listener. */
  onChange(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async #followNodes(): Promise<ResourceCache> {
    const nodes = await this.caches.of('nodes').catch((error: unknown) => {
      this.#nodes = undefined;
      throw error;
    });
    for (const { name, labels } of nodes.list())
      if (labels?.[SITE_LABEL]) this.#siteByNode.set(name, labels[SITE_LABEL]);
    nodes.subscribe((changes) => {
      for (const change of changes) this.#nodeChanged(change);
    });
    return nodes;
  }

  #nodeChanged({ kind, key, entry }: ChangeEvent): void {
    const site = (kind !== 'deleted' && entry?.labels?.[SITE_LABEL]) || undefined;
    if (!entry || site === this.#siteByNode.get(key)) return;
    if (site === undefined) this.#siteByNode.delete(key);
    else this.#siteByNode.set(key, site);
    const notify = () => this.#notify(key);
    this.#loadSites().then(notify, notify);
  }

  async #loadSites(): Promise<void> {
    const definitions = await (this.#definitions ??= this.#followDefinitions());
    if (definitions.get(SITE_TYPE)) await this.#followSites();
  }

  async #followDefinitions(): Promise<ResourceCache> {
    const definitions = await this.caches.of(customResourceDefinition.type).catch((error: unknown) => {
      this.#definitions = undefined;
      throw error;
    });
    definitions.subscribe((changes) => {
      if (changes.some(({ key }) => key === SITE_TYPE)) void this.#followSites();
    });
    return definitions;
  }

  /** Retried on each change of the CRD and on each `load`, because the type is served only after it is created. */
  async #followSites(): Promise<void> {
    const sites = await this.caches.of(SITE_TYPE).catch(() => undefined);
    if (!sites || sites === this.#sites) return;
    this.#sites = sites;
    const names = new Set([...this.#settings.keys(), ...sites.list().map(({ name }) => name)]);
    for (const name of names) this.#siteChanged(name, sites.get(name)?.object);
    sites.subscribe((changes) => {
      for (const { kind, key, entry } of changes)
        if (entry) this.#siteChanged(key, kind === 'deleted' ? undefined : entry.object);
    });
  }

  #siteChanged(name: string, site: Site | undefined): void {
    const before = this.#settings.get(name) ?? siteSettings(name);
    const after = siteSettings(name, site?.spec);
    if (site) this.#settings.set(name, after);
    else this.#settings.delete(name);
    if (JSON.stringify(before) === JSON.stringify(after)) return;
    for (const [node, its] of this.#siteByNode) if (its === name) this.#notify(node);
  }

  #notify(node: string): void {
    for (const listener of this.#listeners) listener(node);
  }
}

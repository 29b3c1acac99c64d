/** Knows each node's site and its settings in one process. Sites are loaded only once a node is in one. */
import type { ResourceCache, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import {
  SITE_LABEL,
  SITE_TYPE,
  missingSiteSettings,
  type Site,
  type SiteSettings,
  siteSettings,
} from '../../../schemas/sites/site.js';
import { type ChangedEntries, followType, loadOnce } from '../feeds/follow-type.js';

type Listener = (node: string) => void;

export class NodeSites {
  /** The site label of each node that has one. */
  readonly #labels = new Map<string, string>();
  /** The sites in the machine records of the nodes whose links are in this process. */
  readonly #pinned = new Map<string, string>();
  /** The settings of each existing Site. */
  readonly #settings = new Map<string, SiteSettings>();
  readonly #changeListeners = new Set<Listener>();
  readonly #moveListeners = new Set<Listener>();
  #nodes: ResourceCache | undefined;
  #hasSites = false;

  constructor(private readonly caches: ResourceCaches) {}

  /** Call before the synchronous lookups. Idempotent. Rejects while the store is unavailable; the next call retries. */
  async load(): Promise<void> {
    await this.#followNodes();
    if (this.#hasSites) await this.#loadSites();
  }

  /** Whether any node is or has been in a site. */
  get hasSites(): boolean {
    return this.#hasSites;
  }

  /** Returns whether the Node exists, also if it was created just now. Throws ServiceUnavailableError. */
  async isRegistered(node: string): Promise<boolean> {
    const nodes = await this.#followNodes();
    if (!nodes.get(node)) await nodes.fresh();
    return nodes.get(node) !== undefined;
  }

  /** Whether the Node exists and is in no site. */
  isOutside(node: string): boolean {
    return this.#nodes?.get(node) !== undefined && this.siteOf(node) === undefined;
  }

  /** Returns the name of the node's site, or undefined if it has none or the Node does not exist. */
  siteOf(node: string): string | undefined {
    const entry = this.#nodes?.get(node);
    return entry && (this.#pinned.get(node) ?? (entry.labels?.[SITE_LABEL] || undefined));
  }

  /** Returns the settings of the node's site, or undefined if it has none. */
  get(node: string): SiteSettings | undefined {
    const name = this.siteOf(node);
    return name === undefined ? undefined : this.#settingsOf(name);
  }

  /** Like `get`, but reflects everything that was committed before the call. Throws ServiceUnavailableError. */
  async fresh(node: string): Promise<SiteSettings | undefined> {
    await (await this.#followNodes()).fresh();
    if (this.siteOf(node) === undefined) return undefined;
    await (await this.#loadSites())?.fresh();
    return this.get(node);
  }

  /** The committed settings of a site, which need not have a node yet. Throws ServiceUnavailableError. */
  async freshSite(name: string): Promise<SiteSettings> {
    await (await this.#loadSites())?.fresh();
    return this.#settingsOf(name);
  }

  /** Keeps the node in `site` whatever its label. With undefined, the label applies again. */
  pin(node: string, site: string | undefined): void {
    const before = this.siteOf(node);
    if (site === undefined) this.#pinned.delete(node);
    else this.#pinned.set(node, site);
    this.#hasSites ||= site !== undefined;
    if (this.siteOf(node) !== before) notify(this.#moveListeners, node);
  }

  /** The listener is called when a node's site label or settings have changed. Returns a function that removes it. */
  onChange(listener: Listener): () => void {
    this.#changeListeners.add(listener);
    return () => this.#changeListeners.delete(listener);
  }

  /** The listener is called without delay when a node may have changed its site, or was deleted. */
  onMove(listener: Listener): void {
    this.#moveListeners.add(listener);
  }

  readonly #followNodes = loadOnce(async () => {
    const nodes = await this.caches.of('nodes');
    await followType(this.caches, { type: 'nodes' }, (entries) => this.#nodesChanged(entries));
    return (this.#nodes = nodes);
  });

  #nodesChanged(entries: ChangedEntries): void {
    for (const [node, entry] of entries) {
      const label = entry?.labels?.[SITE_LABEL] || undefined;
      const isRelabeled = label !== this.#labels.get(node);
      if (label === undefined) this.#labels.delete(node);
      else this.#labels.set(node, label);
      this.#hasSites ||= label !== undefined;
      if (!this.#nodes) continue; // The initial list.
      if (isRelabeled || !entry) notify(this.#moveListeners, node);
      const changed = () => notify(this.#changeListeners, node);
      if (isRelabeled) this.#loadSites().then(changed, changed);
    }
  }

  readonly #followSites = loadOnce(() =>
    followType(this.caches, { type: SITE_TYPE, isCustom: true }, (entries) => {
      for (const [name, entry] of entries) this.#siteChanged(name, entry?.object);
    }),
  );

  async #loadSites(): Promise<ResourceCache | undefined> {
    return (await this.#followSites()).cache();
  }

  #settingsOf(name: string): SiteSettings {
    return this.#settings.get(name) ?? missingSiteSettings(name);
  }

  #siteChanged(name: string, site: Site | undefined): void {
    const before = this.#settingsOf(name);
    if (site) this.#settings.set(name, siteSettings(name, site.spec));
    else this.#settings.delete(name);
    if (JSON.stringify(before) === JSON.stringify(this.#settingsOf(name))) return;
    for (const [node, label] of this.#labels) if (label === name) notify(this.#changeListeners, node);
  }
}

function notify(listeners: ReadonlySet<Listener>, node: string): void {
  for (const listener of listeners) listener(node);
}

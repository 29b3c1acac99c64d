/** Holds the settings of the node's site, as last received from the control plane. */
import type { Logger } from '../../runtime/process/logger.js';
import { type SiteUpdate, settingsDigest } from '../../schemas/sites/site-update.js';
import type { SiteSettings } from '../../schemas/sites/site.js';
import type { SiteStore } from './site-store.js';

type Listener = (settings: SiteSettings | undefined) => void;

export class SiteMembership {
  #settings: SiteSettings | undefined;
  #hasReceived = false;
  readonly #listeners = new Set<Listener>();

  constructor(private readonly deps: { readonly siteStore?: SiteStore | undefined; readonly logger: Logger }) {}

  /** Undefined if the node is in no site. */
  get settings(): SiteSettings | undefined {
    return this.#settings;
  }

  /** The field that registrations and heartbeats carry, so that the control plane detects a lost update. */
  get position(): { site?: string } {
    const site = settingsDigest(this.#settings);
    return site === undefined ? {} : { site };
  }

  /** The listener is also called for the saved settings. Returns a function that removes it. */
  onChange(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Restores the saved settings. Call it before any pod starts. Damaged settings count as absent, which cannot lift the
   * Stop policy: the saved pod lease applies until the control plane releases it.
   */
  async load(): Promise<void> {
    const saved = await this.deps.siteStore?.settings.load();
    if (typeof saved === 'object' && !this.#hasReceived) this.#set(saved);
  }

  /** Applies a reply or a message of the control plane. */
  receive({ site }: SiteUpdate): void {
    if (site === undefined) return;
    this.#hasReceived = true;
    const settings = site ?? undefined;
    if (settingsDigest(settings) === settingsDigest(this.#settings)) return;
    this.deps.siteStore?.settings.save(settings).catch((error: Error) => {
      this.deps.logger.warn({ error: error.message }, 'failed to save the site settings to disk');
    });
    this.#set(settings);
  }

  #set(settings: SiteSettings | undefined): void {
    this.#settings = settings;
    for (const listener of this.#listeners) listener(settings);
  }
}

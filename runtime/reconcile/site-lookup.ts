/** The site settings of nodes, as controllers read them. */
import type { SiteSettings } from '../../schemas/sites/site.js';

export interface SiteLookup {
  /** Loads what `get` needs. Idempotent. Rejects while the store is unavailable. */
  load(): Promise<void>;
  /** Undefined if the node is in no site. */
  get(node: string): SiteSettings | undefined;
  /** The listener gets the name of a node whose settings have changed. Returns a function that removes it. */
  onChange(listener: (node: string) => void): () => void;
}

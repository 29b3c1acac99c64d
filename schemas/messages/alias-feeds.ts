/** Node feeds of the DNS aliases of Services (schemas/stacks/dns-aliases.ts). Both are empty while no one uses them. */
import { ALIASES_MAX, aliasAnnotations, aliasError } from '../stacks/dns-aliases.js';
import { sharedNetworksOf } from '../stacks/stack-labels.js';
import type { NodeFeed } from './node-link-feeds.js';

export interface AliasItem {
  /** Lowercase. */
  readonly name: string;
  /** The label key of a shared network. Absent for an alias in the Service's own namespace. */
  readonly network?: string;
}

/** Keyed like the feed of Services. Checks again, because a stored Service is validated only when it is written. */
export const aliasFeed: NodeFeed<readonly AliasItem[]> = {
  name: 'service-aliases',
  type: 'services',
  project({ metadata }) {
    const items = aliasAnnotations(metadata.annotations).flatMap(({ network, names }) =>
      names.flatMap((name) => (aliasError(name) ? [] : [{ name: name.toLowerCase(), ...(network && { network }) }])),
    );
    return items.length > 0 ? items.slice(0, ALIASES_MAX) : undefined;
  },
};

/** The label keys of the shared networks that each Namespace has joined. */
export const sharedNetworkFeed: NodeFeed<readonly string[]> = {
  name: 'shared-networks',
  type: 'namespaces',
  project({ metadata }) {
    const networks = sharedNetworksOf(metadata.labels);
    return networks.length > 0 ? networks : undefined;
  },
};

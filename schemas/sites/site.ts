/** The Site type: a group of nodes at one location, and their settings for slow and unreliable links. */
import type { KubeObject, Node } from '../meta/object.js';

export const SITE_TYPE = 'sites.troupe.dev';

/**
 * On a Node, the name of its site. An agent cannot set or change it. On a Service, route or Namespace, the site that
 * it belongs to.
 */
export const SITE_LABEL = 'troupe.dev/site';

/** With the value `true` on a Service, route or Namespace, all sites receive it. */
export const SHARED_LABEL = 'troupe.dev/shared';

/**
 * What happens to the pods of a silent node. `Keep` never evicts them. `Replace` evicts a pod after the delay, if
 * another node can run it. `Stop` makes the agent stop its pods before they are replaced.
 */
export type DisconnectionPolicy = 'Keep' | 'Replace' | 'Stop';

export interface SiteSpec {
  readonly disconnection?: { readonly policy?: DisconnectionPolicy; readonly afterSeconds?: number };
  /** Whether the nodes get only the pods that select the site. */
  readonly reserved?: boolean;
  readonly heartbeatSeconds?: number;
  /** Whether a container may restart from a local image while its registry is unreachable, despite `Always`. */
  readonly allowCachedImages?: boolean;
  /** Whether nodes cache what their pods read from the API, and answer with it while they are offline. */
  readonly offlineApi?: boolean;
  readonly healing?: { readonly enabled?: boolean; readonly address?: string };
}

/** Whether a site with healing would keep its applications and its address without one of its nodes. */
export interface NodeLoss {
  readonly node: string;
  readonly survives: boolean;
  readonly reasons?: readonly string[];
}

export type Site = KubeObject & {
  readonly spec?: SiteSpec;
  readonly status?: { readonly nodeLoss?: readonly NodeLoss[] };
};

/** A site's spec with all defaults applied, as its agents receive it. */
export interface SiteSettings {
  readonly name: string;
  readonly reserved?: true;
  readonly policy: DisconnectionPolicy;
  readonly afterSeconds: number;
  readonly heartbeatSeconds: number;
  readonly allowCachedImages: boolean;
  readonly offlineApi: boolean;
  /** Absent while healing is off. */
  readonly healing?: { readonly address?: string };
}

/** Stop promises that no pod runs twice, so it wins even if the CRD's rule has been removed. */
function healingOf({ healing, disconnection }: SiteSpec): Pick<SiteSettings, 'healing'> {
  if (!healing || healing.enabled === false || disconnection?.policy === 'Stop') return {};
  return { healing: healing.address ? { address: healing.address } : {} };
}

/** Without a spec, all settings have their defaults. */
export const siteSettings = (name: string, spec: SiteSpec = {}): SiteSettings => ({
  name,
  ...(spec.reserved && { reserved: true }),
  policy: spec.disconnection?.policy ?? 'Keep',
  afterSeconds: spec.disconnection?.afterSeconds ?? 300,
  heartbeatSeconds: spec.heartbeatSeconds ?? 60,
  allowCachedImages: spec.allowCachedImages ?? true,
  offlineApi: spec.offlineApi ?? true,
  ...healingOf(spec),
});

/** A Site that does not exist has the settings that it would get if it were created without a spec. */
export const missingSiteSettings = (name: string): SiteSettings => siteSettings(name, { reserved: true });

export const siteOfNode = ({ metadata }: Pick<Node, 'metadata'>): string | undefined =>
  metadata.labels?.[SITE_LABEL] || undefined;

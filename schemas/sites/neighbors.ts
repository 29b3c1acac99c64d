/** What nodes that watch each other exchange. node-agent/healing/README.md has the rules. */
import type { NodeFeed } from '../messages/node-link-feeds.js';
import type { Node } from '../meta/object.js';
import { siteOfNode } from './site.js';
import { HEALING_FEATURE } from '../kinds/pod/spares.js';

/** TCP. */
export const NEIGHBOR_PORT = 6_786;
/** TCP, on the pod network. The kernel refuses connections to it, which shows that pod traffic passes. */
export const PATH_PROBE_PORT = 6_784;
/** Up to this size of a site or cluster, each node watches all others, so the traffic grows with its square. */
export const SITE_NODES_MAX = 16;
/** On a Node, the X25519 public key with which its agent authenticates to its neighbors. */
export const NEIGHBOR_KEY_ANNOTATION = 'troupe.dev/neighbor-key';

/** Node conditions. The agent removes them when they no longer apply. */
export const NEIGHBORS_CONDITION = 'SiteNeighborsReachable';
export const SITE_ADDRESS_CONDITION = 'SiteAddressReady';

export interface NeighborItem {
  readonly address: string;
  /** Empty for a simulated node. */
  readonly key: string;
}

/** A site receives only its own nodes. */
export const neighborFeed: NodeFeed<NeighborItem> = {
  name: 'neighbors',
  type: 'nodes',
  project(object) {
    const { metadata, status } = object as Node;
    if (!siteOfNode(object) || !status?.declaredFeatures?.includes(HEALING_FEATURE)) return undefined;
    const address = status.addresses?.find(({ type }) => type === 'InternalIP')?.address;
    return address ? { address, key: metadata.annotations?.[NEIGHBOR_KEY_ANNOTATION] ?? '' } : undefined;
  },
};

export interface PodReport {
  readonly uid: string;
  /** Empty with `hostNetwork`, because the machine's address does not identify a pod. */
  readonly addresses: readonly string[];
  /** `down`: the node has paused the pod or given it up. */
  readonly state: 'ready' | 'unready' | 'down';
  readonly isSpare?: true;
  /** Only in answers to a detached node, which may have missed the pod's creation. Absent for spares and deleted pods. */
  readonly origin?: PodOrigin | undefined;
}

export interface PodOrigin {
  /** The same for all versions of a Deployment. */
  readonly workload: string;
  readonly created: string;
  /** The Services in which the pod's own node lists it. */
  readonly services: readonly string[];
}

/** A node's answer to its neighbor. Agents of different releases exchange it, so fields may only be added. */
export interface NeighborReport {
  readonly pods: readonly PodReport[];
  /** The control plane's record of these pods may be outdated. */
  readonly isDetached: boolean;
  /** The neighbors that do not answer this node. */
  readonly unheard: readonly string[];
  /** Absent if the node cannot hold the site's address, or leaves it to a fitter one. */
  readonly address?: { readonly ip: string; readonly isHeld: boolean; readonly fitness: number } | undefined;
}

/** The ports of the probes that a node forwards before it refuses them. The second is that of the discard service. */
export const FORWARDED_PROBE_PORTS: readonly number[] = [PATH_PROBE_PORT, 9];

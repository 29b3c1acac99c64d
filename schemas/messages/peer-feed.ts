/** Node feed of what nodes need for watching each other, apart from their addresses. */
import { findingsOf } from '../sites/neighbor-condition.js';
import { conditionOf } from '../meta/conditions.js';
import type { Node } from '../meta/object.js';
import { NEIGHBOR_KEY_ANNOTATION } from '../sites/neighbors.js';
import type { NodeFeed } from './node-link-feeds.js';
import { podRangesFeed } from './pod-ranges-feed.js';

export interface PeerItem {
  /** The public key with which its agent authenticates to its neighbors. */
  readonly key?: string;
  /** The control plane does not hear its agent, and has therefore marked its pods as not ready. */
  readonly isSilent?: true;
  /** The neighbors that it has lost. Absent if there are none, or its word does not count. */
  readonly lost?: readonly string[];
  /** Likewise, its neighbors without an agent whose pods all answer. */
  readonly unattended?: readonly string[];
}

/** A node has no more neighbors. The bound keeps a faulty one from enlarging the feed. */
const NEIGHBORS_MAX = 15;
const KEY_CHARS = 43;

const bounded = (nodes: readonly string[] = []): string[] => [...new Set(nodes)].slice(0, NEIGHBORS_MAX);

export const peerFeed: NodeFeed<PeerItem> = {
  name: 'peers',
  type: 'nodes',
  project(object) {
    if (!podRangesFeed.project(object)) return undefined;
    const node = object as Node;
    const key = node.metadata.annotations?.[NEIGHBOR_KEY_ANNOTATION];
    const isSilent = conditionOf(node.status?.conditions, 'Ready')?.status === 'Unknown';
    const findings = isSilent ? undefined : findingsOf(node);
    const lost = findings?.isCutOff ? [] : bounded(findings?.lost);
    const unattended = bounded(findings?.unattended);
    return {
      ...(key?.length === KEY_CHARS && { key }),
      ...(isSilent && { isSilent }),
      ...(lost.length > 0 && { lost }),
      ...(unattended.length > 0 && { unattended }),
    };
  },
};

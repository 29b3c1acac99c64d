/** The response of the `sites/report` subresource, which is computed on request and never stored. */
import type { NodeLoss } from './site.js';

/** What an agent's NATS socket has carried since the agent started. */
export interface NodeTraffic {
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** The time over which the bytes were counted. */
  readonly seconds: number;
}

/** What a node link knows of its agent. */
export interface LinkReport {
  /** RFC 3339. Absent if the node has never been in contact. */
  readonly lastContactTime?: string;
  /** As of the last heartbeat. Absent if the agent does not count it, or has not reported it to this host. */
  readonly traffic?: NodeTraffic;
  /** The number of pods whose creation, spec change or deletion the agent has not confirmed. */
  readonly pendingPods: number;
  /** The feeds with changes that the agent has not confirmed. Absent if it has not reported its positions to this host. */
  readonly pendingFeeds?: readonly string[];
}

/** The link's fields are absent if its host did not respond. */
export interface SiteNodeReport extends Partial<LinkReport> {
  readonly name: string;
  readonly ready: boolean;
  /** The agent's version. */
  readonly version: string;
}

export interface SiteReport {
  readonly name: string;
  readonly nodes: readonly SiteNodeReport[];
  /** From the Site's status. Absent while healing is off. */
  readonly nodeLoss?: readonly NodeLoss[];
}

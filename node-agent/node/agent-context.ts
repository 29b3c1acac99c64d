/** The parts of a node agent that outlive its instances, as an instance sees them. */
import type { AgentRestarts } from '../../schemas/messages/agent-actor.js';
import type { ReportSerial } from '../../schemas/messages/node-link.js';
import type { NodeClaims } from '../claims/node-claims.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import type { Connectivity } from '../offline/connectivity.js';
import type { LocalEndpoints } from '../offline/local-endpoints.js';
import type { AgentEvents } from './agent-events.js';
import type { AgentLogs, AgentView } from './agent-features.js';
import type { ConfigCache } from './config-cache.js';
import type { LazyHousekeeping } from './lazy-housekeeping.js';
import type { Machine } from './machine.js';
import type { NamespaceUids } from './namespace-uids.js';
import type { NodeIdentity } from './node-identity.js';
import type { NodePods } from './node-pods.js';
import type { PodCgroupSync } from './pod-cgroup-sync.js';
import type { PodLease } from './pod-lease.js';
import type { SiteMembership } from './site-membership.js';
import type { UpLink } from './up-link.js';

export interface AgentContext {
  /** Identifies the process, which holds the Node throughout, so that a copy of the machine cannot take it in a restart. */
  readonly incarnation: string;
  /** By the monotonic clock. */
  readonly startedMs: number;
  readonly link: UpLink;
  readonly identity: NodeIdentity;
  readonly lease: PodLease;
  readonly machine: Machine;
  readonly site: SiteMembership;
  readonly connectivity: Connectivity;
  readonly feeds: FeedSubscriptions;
  readonly config: ConfigCache;
  readonly endpoints: LocalEndpoints;
  readonly claims: NodeClaims;
  readonly events: AgentEvents;
  readonly namespaceUids: NamespaceUids;
  readonly shares: PodCgroupSync;
  readonly view: AgentView;
  readonly logs: AgentLogs | undefined;
  readonly housekeeping: LazyHousekeeping | undefined;
  readonly restarts: () => AgentRestarts;
  /** Continues across instances, so that a late report of a killed one cannot overwrite its successor's. */
  readonly nextReportSerial: () => ReportSerial;
  /** From now on, the other parts see these pods instead of the last instance's. */
  readonly publishPods: (pods: NodePods) => void;
}

/** The inputs of the composition root, and what differs between embedded and multi-process clusters. */
import type { Heartbeats } from '../../actors/node-links/heartbeats.js';
import type { Bus } from '../../bus/bus.js';
import type { DirectoryOptions } from '../../runtime/actor/bus-directory.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import type { PluginSelection } from '../../admission/plugin-selection.js';
import type { Originator, ResourceClient } from '../../runtime/writes/resource-client.js';
import type { CommitListener } from '../../runtime/host/group-commit.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { ProcessMetrics } from '../../runtime/metrics/metrics-registry.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { ShardLayout } from '../../runtime/shards/shard-layout.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { CacheOptions } from '../../runtime/views/type-caches.js';
import type { PostJson } from '../../runtime/webhooks/post-json.js';
import type { EventLog } from '../process/event-log.js';
import type { Tracing } from '../process/tracing.js';
import type { Contained } from '../../runtime/containment/containment.js';
import type { Feature } from '../../features/feature.js';

/** The injection token of the process's WiringPorts. */
export const PORTS = Symbol('ports');

/** The injection token of the process's Sharing, which is undefined in a single-process cluster. */
export const SHARING = Symbol('sharing');

/** The injection token of the HostParts of all features. */
export const HOST_PARTS = Symbol('host parts');

export interface WiringPorts extends Contained {
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly bus: Bus;
  readonly store: SnapshotStore;
  readonly logger: Logger;
  /** Absent if shard counts cannot change, as in an embedded cluster. */
  readonly layout?: ShardLayout | undefined;
  /** Absent in the simulation. */
  readonly metrics?: ProcessMetrics | undefined;
  /** Keeps Events for the log archive. Absent in the simulation and in gateways. */
  readonly eventLog?: Pick<EventLog, 'record'> | undefined;
  /** A random ID for this run of the process. */
  readonly incarnation: string;
  /** The cluster has no scheduler, so nothing accounts for the nodes' capacity. */
  readonly isApiOnly?: boolean | undefined;
  /** See `GatewayDependencies`. */
  readonly omitsItemTypeMeta?: boolean | undefined;
  /** Admission plugins that run after the built-in ones. */
  readonly plugins?: readonly AdmissionPlugin[] | undefined;
  /** The administrator's selection of built-in admission plugins. */
  readonly pluginSelection?: PluginSelection | undefined;
  /** Absent if tracing is off. `bus` is already traced. */
  readonly tracing?: Tracing | undefined;
  /** Replace the features of the same names in a simulated host. */
  readonly simulatedFeatures?: readonly Feature[] | undefined;
  /** Replaces the connections to admission webhooks in the simulation. */
  readonly postToWebhook?: PostJson | undefined;
  /** Lets the simulation fill small views as large ones are filled. */
  readonly fillAtOnceMax?: number | undefined;
  /** Absent if audit logging is off. */
  readonly auditedClient?: AuditedClientOf | undefined;
}

/**
 * Creates a client that records an internal component's writes in the audit log. `clientOf` creates unaudited clients.
 */
export type AuditedClientOf = (
  originator: Originator,
  clientOf: (originator: Originator) => ResourceClient,
  kinds: KindCatalog,
) => ResourceClient;

/**
 * What a process does differently when it shares the store and the bus with other processes. Created by
 * `server/cluster/sharing.ts`.
 */
export interface Sharing {
  /** The caches follow other processes' commits. In an embedded cluster, commits update them directly. */
  readonly caches: CacheOptions;
  /**
   * The bus can lose messages, so every ask has an ID and may be retried. A host whose lease has expired neither asks
   * nor answers.
   */
  readonly askOptions: DirectoryOptions;
  /** Publishes this host's commits. */
  readonly onCommits?: CommitListener;
  /** Heartbeats that hosts exchange. */
  readonly heartbeats?: Heartbeats;
  /** The number of in-flight asks from users above which this host currently sheds their writes. */
  readonly userMessagesMax?: () => number;
  /** Stands still while this host's event loop is stalled. */
  readonly recordsClock?: Pick<Clock, 'monotonic'>;
}

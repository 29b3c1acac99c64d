/** What the composition root is given, and where the settings differ. */
import type { Heartbeats } from '../../actors/node-links/heartbeats.js';
import type { Bus } from '../../bus/bus.js';
import type { DirectoryOptions } from '../../runtime/actor/bus-directory.js';
import type { AdmissionPlugIn } from '../../runtime/writes/plug-in.js';
import type { PlugInChoice } from '../../admission/plug-in-choice.js';
import type { Originator, ResourceClient } from '../../runtime/writes/resource-client.js';
import type { CommitListener } from '../../runtime/host/group-commit.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { CacheOptions } from '../../runtime/views/type-caches.js';

export interface WiringPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly bus: Bus;
  readonly store: SnapshotStore;
  readonly logger: Logger;
  /** Random id of this process's life. */
  readonly incarnation: string;
  /** See writes after the cluster's own. */
  readonly plugIns?: readonly AdmissionPlugIn[] | undefined;
  /** What an administrator has chosen of the cluster's own. */
  readonly plugInChoice?: PlugInChoice | undefined;
  /** Absent where no audit log is kept. */
  readonly auditedClient?: AuditedClientOf | undefined;
}

/** A client for one of the cluster's own parts that logs its writes. `clientOf` makes those that don't. */
export type AuditedClientOf = (
  originator: Originator,
  clientOf: (originator: Originator) => ResourceClient,
  kinds: KindCatalog,
) => ResourceClient;

/** What a process of the cluster setting does differently, because it shares the store and the bus with other processes. `server/cluster/sharing.ts` makes it. */
export interface Sharing {
  /** The caches follow what other processes commit. In the embedded setting a commit goes straight into them. */
  readonly caches: CacheOptions;
  /** The bus can lose messages, so every ask gets an id and may be repeated; and a host whose lease has ended neither asks nor answers. */
  readonly asking: DirectoryOptions;
  /** Publishes what this host commits. */
  readonly onCommits?: CommitListener;
  /** Heartbeats that hosts exchange. */
  readonly heartbeats?: Heartbeats;
}

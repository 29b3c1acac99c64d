/** Starts the parts of the control plane that decide which pods exist and where they run. It creates no defaults. */
import { Heartbeats } from '../../../actors/node-links/heartbeats.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { BatchingEventRecorder } from '../../../runtime/writes/batching-event-recorder.js';
import type { EventRecorder, ResourceClient } from '../../../runtime/writes/resource-client.js';
import { ControlPlane } from '../../../server/control-plane/control-plane.js';
import { actorTypes, ClusterActors } from '../../../server/wiring/cluster-actors.js';
import { ClusterControllers } from '../../../server/wiring/cluster-controllers.js';
import { createContainer } from '../../../server/wiring/wiring.js';
import { loggerOf } from '../../cluster/sim-control-plane.js';
import { FIXED_CA, frontProxy, inertCa } from '../../cluster/stand-ins.js';
import { SimBus } from '../../world/sim-bus.js';
import type { SimProcess } from '../../world/sim-process.js';
import type { FastReplacement } from '../../../schemas/kinds/core/node-failure.js';

/** Autoscalers and CronJobs are absent, because they would act on invented usage and time. */
const CONTROLLERS = new Set([
  'daemon-set-controller',
  'deployment-controller',
  'disruption-controller',
  'ephemeral-volume-controller',
  'generic-garbage-collector',
  'job-controller',
  'namespace-controller',
  'node-controller',
  'persistent-volume-binder',
  'pod-garbage-collector',
  'pv-protection-controller',
  'pvc-protection-controller',
  'replacement-controller',
  'replicaset-controller',
  'replication-controller',
  'resourcequota-controller',
  'service-account-controller',
  'statefulset-controller',
  'taint-eviction-controller',
]);
/** The default of kube-controller-manager's --node-monitor-grace-period. */
export const KUBERNETES_NODE_GRACE_MS = 50_000;

interface Parts {
  readonly life: SimProcess;
  readonly store: SnapshotStore;
  readonly isTroupe: boolean;
  readonly fastReplacement: FastReplacement | undefined;
  readonly plugins: readonly AdmissionPlugin[];
  /** Receives the events, which are not stored. */
  readonly events: EventRecorder;
}

export async function startControllers(parts: Parts): Promise<{ client: ResourceClient; heartbeats: Heartbeats }> {
  const { life, store, plugins } = parts;
  const [{ clock, turn }, random, logger] = [life, life.world.random(life.name), loggerOf(life)];
  const bus = new SimBus({ latencyMs: () => 1, eventDelayMs: () => 1 }).of(life);
  const container = createContainer({ clock, turn, random, store, logger, bus, plugins, incarnation: random.uuid() });
  container.resolve(BatchingEventRecorder).by = () => parts.events;
  const plane = container.resolve(ControlPlane);
  await plane.start(actorTypes);
  const facts = {
    caCertificatePem: FIXED_CA,
    tokens: { issue: () => Promise.reject(new Error('a rehearsal issues no tokens')) },
    csrSigner: inertCa,
    frontProxy,
    nodeGraceMs: parts.isTroupe ? undefined : KUBERNETES_NODE_GRACE_MS,
    fastReplacement: parts.fastReplacement,
  };
  const actors = container.resolve(ClusterActors).definitions(facts);
  const shards = container.resolve(ClusterControllers).shards(facts);
  await plane.run(
    actors.filter(({ type }) => type === 'auctioneer' || type === 'bidder'),
    shards.flatMap(({ create }) => create()).filter(({ name }) => CONTROLLERS.has(name)),
  );
  return { client: plane.clientFor('rehearsal'), heartbeats: container.resolve(Heartbeats) };
}

/** A host in a multi-process cluster. It runs the actors and controllers whose shards it owns. */
import { EventExpiry } from '../../actors/controllers/cleanup/event-expiry.js';
import type { ActorDefinition } from '../../runtime/actor/actor.js';
import { BatchingEventRecorder } from '../../runtime/writes/batching-event-recorder.js';
import { ActorHost } from '../../runtime/host/actor-host.js';
import { ControllerHost, type RunningController } from '../../runtime/host/controller-host.js';
import { GroupCommit } from '../../runtime/host/group-commit.js';
import { Markers } from '../../runtime/host/markers.js';
import { ResourceHost } from '../../runtime/host/resource-host.js';
import { type RunningHost, startHost } from '../../runtime/host/start-host.js';
import { DefinitionFollower } from '../../runtime/kinds/definition-follower.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import type { ControllerShard } from '../../runtime/reconcile/controller-shard.js';
import type { HostMembership } from '../../runtime/shards/host-membership.js';
import { OwnedShards } from '../../runtime/shards/owned-shards.js';
import { homesOf } from '../../runtime/shards/ranking.js';
import { LentViews } from '../../runtime/views/lent-views.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { clusterControllers } from '../wiring/cluster-controllers.js';
import { type ClusterFacts, clusterActors } from '../wiring/cluster-actors.js';
import type { Wiring } from '../wiring/wiring.js';
import type { HostSharing } from './sharing.js';

/**
 * How long scheduling pauses after the store may have lost its latest commits, so that agents can report what they run.
 */
const holdAfterGenerationBumpMs = 10_000;

export interface ClusterHost {
  readonly running: RunningHost;
  /** Hands its shards over to other hosts without losing a request. */
  leave(): Promise<void>;
}

/** Resolves once the host has joined the cluster. Which shards it owns depends on the other hosts. */
export async function startClusterHost(
  wiring: Wiring,
  { membership, heartbeats }: HostSharing,
  facts: ClusterFacts,
): Promise<ClusterHost> {
  heartbeats.start();
  const running = await joinCluster(wiring, membership, {
    actors: clusterActors(wiring, { ...facts, holdAfterGenerationBumpMs }),
    controllers: clusterControllers(wiring, facts),
  });
  const [events, expiry] = [wiring.get(BatchingEventRecorder), wiring.get(EventExpiry)];
  expiry.start();
  void wiring.get(DefinitionFollower).start(); // Not awaited: reading the store may need a host first.
  const leave = async () => {
    events.stop();
    expiry.stop();
    await running.leave();
    heartbeats.stop();
  };
  return { running, leave };
}

/** What a host runs on the shards it owns, besides resource actors. */
export interface HostWorkloads {
  readonly actors: readonly ActorDefinition[];
  readonly controllers: readonly ControllerShard[];
}

export function joinCluster(
  wiring: Wiring,
  membership: HostMembership,
  { actors, controllers }: HostWorkloads,
): Promise<RunningHost> {
  for (const definition of actors) wiring.get(ActorHost).define(definition);
  const run = (some: readonly Controller[]) => runShardControllers(wiring, some);
  return startHost({
    ...wiring.ports,
    membership,
    homes: homesOf(actors, controllers),
    actors: wiring.get(ActorHost),
    controllers: new ControllerHost({ ...wiring.ports, shards: controllers, run }),
    kinds: wiring.get(KindCatalog),
    caches: wiring.get(TypeCaches),
    shards: wiring.get(OwnedShards),
    commits: wiring.get(GroupCommit),
    resources: wiring.get(ResourceHost),
    markers: wiring.get(Markers),
  });
}

/** Runs the controllers of one shard. Their views are released when they stop. */
function runShardControllers(wiring: Wiring, controllers: readonly Controller[]): RunningController {
  const views = new LentViews(wiring.get(LiveViews));
  const runners = controllers.map((controller) => wiring.runnerOf(controller, views));
  return {
    async start() {
      for (const runner of runners) await runner.start();
    },
    stop() {
      for (const runner of runners) runner.stop();
      views.end();
    },
    figures: () =>
      runners.map(({ controller: { name }, depth, runs, lastError }) => ({ name, depth, runs, lastError })),
  };
}

/** Presents the embedded cluster as a cluster with one host, for `troupe actors`, `troupe chaos` and the dashboard. */
import type { DependencyContainer } from 'tsyringe';
import { ActorHost } from '../../runtime/host/actor-host.js';
import { HostAdmin } from '../../runtime/host/admin.js';
import type { ControllerHost } from '../../runtime/host/controller-host.js';
import { GroupCommit } from '../../runtime/host/group-commit.js';
import { ResourceHost } from '../../runtime/host/resource-host.js';
import { Transitions } from '../../runtime/host/transitions.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import { OwnedShards } from '../../runtime/shards/owned-shards.js';
import { Placement } from '../../runtime/shards/placement.js';
import { PORTS, type WiringPorts } from '../wiring/wiring-ports.js';

const name = 'local';

/** `startedMs` is the cluster's start by the monotonic clock. The caller must stop the result. */
export function startEmbeddedAdmin(
  container: DependencyContainer,
  controllers: ControllerHost,
  startedMs: number,
): HostAdmin {
  const { bus, clock, incarnation } = container.resolve<WiringPorts>(PORTS);
  const owned = container.resolve(OwnedShards);
  const admin = new HostAdmin({
    bus,
    clock,
    startedMs,
    pid: process.pid,
    transitions: container.resolve(Transitions),
    resourceTypes: () => container.resolve(KindCatalog).stored.map(({ type }) => type),
    host: {
      membership: {
        host: name,
        incarnation,
        mayAct: () => true,
        isLeaving: false,
        leasesLost: 0,
        eligibleHosts: () => [name],
      },
      shards: {
        // The only process claims no shards for its controllers. They share the epoch of its other shards.
        token: (type, slot) => owned.token(controllers.types.includes(type) ? 'auctioneer' : type, slot),
        markLost: (...shard) => owned.markLost(...shard),
      },
      claims: { claimed: owned.all().length },
      commits: container.resolve(GroupCommit),
      resources: container.resolve(ResourceHost),
      actors: container.resolve(ActorHost),
      controllers,
      placement: new Placement(new Map()),
    },
  });
  admin.startSampling();
  return admin;
}

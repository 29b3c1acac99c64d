/** Joins a host to its cluster, and runs actors and controllers on the shards that it is assigned. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import type { ActorDefinition } from '../../runtime/actor/actor.js';
import { ActorHost } from '../../runtime/host/actor-host.js';
import { ControllerHost } from '../../runtime/host/controller-host.js';
import { GroupCommit } from '../../runtime/host/group-commit.js';
import { Markers } from '../../runtime/host/markers.js';
import { ResourceHost } from '../../runtime/host/resource-host.js';
import { type RunningHost, startHost } from '../../runtime/host/start-host.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import type { ControllerShard } from '../../runtime/reconcile/controller-shard.js';
import type { HostMembership } from '../../runtime/shards/host-membership.js';
import { type LossReason, OwnedShards } from '../../runtime/shards/owned-shards.js';
import type { NamespaceShard } from '../../runtime/reconcile/namespace-shard.js';
import { Placement } from '../../runtime/shards/placement.js';
import { controllerType } from '../../runtime/snapshots/slots.js';
import { collectHomes } from '../../runtime/shards/ranking.js';
import { Transitions } from '../../runtime/host/transitions.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { kindByType } from '../../schemas/kind-registry.js';
import { ControllerRunners } from '../wiring/controller-runners.js';
import { PORTS, type WiringPorts } from '../wiring/wiring-ports.js';

/** What a host runs on the shards it owns, besides resource actors. */
export interface HostWorkloads {
  readonly actors: readonly ActorDefinition[];
  readonly controllers: readonly ControllerShard[];
  readonly areControllersOff?: boolean | undefined;
}

const lossDetails: Readonly<Record<LossReason, string>> = {
  'not-owner': 'claimed by another host',
  unknown: 'no response from the store',
  generation: 'the store was replaced',
  lease: 'the lease expired',
};

@injectable()
export class ShardHost {
  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(KindCatalog) private readonly kinds: KindCatalog,
    @inject(TypeCaches) private readonly caches: TypeCaches,
    @inject(Transitions) private readonly transitions: Transitions,
    @inject(OwnedShards) private readonly shards: OwnedShards,
    @inject(GroupCommit) private readonly commits: GroupCommit,
    @inject(ResourceHost) private readonly resources: ResourceHost,
    @inject(ActorHost) private readonly actors: ActorHost,
    @inject(Markers) private readonly markers: Markers,
    @inject(ControllerRunners) private readonly runners: ControllerRunners,
  ) {}

  join(membership: HostMembership, { actors, controllers, areControllersOff }: HostWorkloads): Promise<RunningHost> {
    for (const definition of actors) this.actors.define(definition);
    const run = (some: readonly Controller[], shard?: NamespaceShard) =>
      this.runners.createGroup(areControllersOff ? [] : some, shard);
    const candidatesOf = (hosts: readonly string[], type: string) => {
      const minor = kindByType(type)?.sinceMinor;
      return minor ? hosts.filter((host) => membership.servesKindsOf(host, minor)) : hosts;
    };
    const shards = controllers.flatMap((shard) => shard.split());
    const scaled = {
      byNamespace: new Set(controllers.filter((one) => one.isByNamespace).map(({ name }) => controllerType(name))),
      withAllPods: new Set(['bidder']),
    };
    const placement = new Placement(collectHomes(actors, shards), this.ports.layout, scaled, candidatesOf);
    const slotsOf = (type: string) => placement.slotsOf(type);
    const { transitions } = this;
    const starting = startHost({
      ...this.ports,
      membership,
      placement,
      actors: this.actors,
      controllers: new ControllerHost({ ...this.ports, shards, run, slotsOf, transitions }),
      kinds: this.kinds,
      caches: this.caches,
      shards: this.shards,
      commits: this.commits,
      resources: this.resources,
      markers: this.markers,
    });
    // The caller handles a failed start.
    starting.then(
      (running) => this.#recordShardTransitions(running),
      () => {},
    );
    return starting;
  }

  #recordShardTransitions({ shards, claims, membership }: RunningHost): void {
    let known: readonly string[] = [];
    membership.onRound(() => {
      const hosts = membership.eligibleHosts();
      for (const host of known) if (!hosts.includes(host)) this.transitions.record(host, 'left');
      known = hosts;
    });
    shards.onLost((type, slot, reason) => this.transitions.record(`${type}#${slot}`, 'lost', lossDetails[reason]));
    claims.onServed((type, slots) => {
      if (slots.length > 0) this.transitions.record(`${type}#${slots[0]}`, 'claimed', undefined, slots.length);
    });
  }
}

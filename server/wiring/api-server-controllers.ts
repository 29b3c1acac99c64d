/** The controllers that kube-apiserver runs itself, for a cluster that does without all others. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import { AvailabilityController } from '../../actors/controllers/aggregation/availability-controller.js';
import { ClusterAuthenticationController } from '../../actors/controllers/aggregation/cluster-authentication-controller.js';
import { CustomCleanupController } from '../../actors/controllers/custom-types/custom-cleanup-controller.js';
import { CustomNamesController } from '../../actors/controllers/custom-types/custom-names-controller.js';
import { ReservationController } from '../../actors/controllers/networking/reservation-controller.js';
import { RemoteServers } from '../../runtime/aggregation/remote-servers.js';
import { ControllerShard } from '../../runtime/reconcile/controller-shard.js';
import type { ClusterFacts } from './cluster-actors.js';
import { StoreNamespaceGuards } from './store-namespace-guards.js';
import { PORTS, type WiringPorts } from './wiring-ports.js';

@injectable()
export class ApiServerControllers {
  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(RemoteServers) private readonly servers: RemoteServers,
  ) {}

  shards(facts: ClusterFacts): readonly ControllerShard[] {
    const guards = new StoreNamespaceGuards(this.ports.store);
    return [
      new ControllerShard(() => [new CustomNamesController()]),
      new ControllerShard(() => [new CustomCleanupController(guards)]),
      new ControllerShard(() => [new ReservationController(guards)]),
      new ControllerShard(() => [new ClusterAuthenticationController(facts.caCertificatePem, facts.frontProxy)]),
      new ControllerShard(() => [new AvailabilityController(this.servers)]),
    ];
  }
}

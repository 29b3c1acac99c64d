/** A host in a multi-process cluster. It runs the actors and controllers whose shards it owns. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import { EventExpiry } from '../../actors/controllers/cleanup/event-expiry.js';
import { SchedulerStandby } from '../../actors/scheduler/scheduler-standby.js';
import type { HostMembership } from '../../runtime/shards/host-membership.js';
import { schedulerCandidatesOf } from '../../runtime/shards/placement.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { BatchingEventRecorder } from '../../runtime/writes/batching-event-recorder.js';
import { type RunningHost } from '../../runtime/host/start-host.js';
import { CrdWatcher } from '../../runtime/kinds/crd-watcher.js';
import { ClusterControllers } from '../wiring/cluster-controllers.js';
import { type ClusterFacts, ClusterActors } from '../wiring/cluster-actors.js';
import { PORTS, type WiringPorts } from '../wiring/wiring-ports.js';
import { ShardHost } from './shard-host.js';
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

@injectable()
export class ClusterHostFactory {
  constructor(
    @inject(ShardHost) private readonly host: ShardHost,
    @inject(ClusterActors) private readonly actors: ClusterActors,
    @inject(ClusterControllers) private readonly controllers: ClusterControllers,
    @inject(CrdWatcher) private readonly definitions: CrdWatcher,
    @inject(BatchingEventRecorder) private readonly events: BatchingEventRecorder,
    @inject(EventExpiry) private readonly expiry: EventExpiry,
    @inject(LiveViews) private readonly views: LiveViews,
    @inject(PORTS) private readonly ports: WiringPorts,
  ) {}

  /** Resolves once the host has joined the cluster. Which shards it owns depends on the other hosts. */
  async start({ membership, heartbeats }: HostSharing, facts: ClusterFacts): Promise<ClusterHost> {
    heartbeats.start();
    const running = await this.host.join(membership, {
      actors: this.actors.definitions({ ...facts, holdAfterGenerationBumpMs }),
      controllers: this.controllers.shards(facts),
      areControllersOff: facts.areControllersOff,
    });
    const { events, expiry } = this;
    expiry.start();
    const standby = this.#createStandby(membership);
    if (!facts.areControllersOff) standby.start();
    void this.definitions.start(); // Not awaited: reading the store may need a host first.
    const leave = async () => {
      events.stop();
      expiry.stop();
      standby.stop();
      await running.leave();
      heartbeats.stop();
    };
    return { running, leave };
  }

  #createStandby(membership: HostMembership): SchedulerStandby {
    const { store, clock, logger } = this.ports;
    return new SchedulerStandby({
      views: this.views,
      clock,
      logger,
      isCandidate: () => schedulerCandidatesOf(membership.recentHosts()).includes(membership.host),
      countPods: async () => (await store.countIndexed?.('pods', '', 0))?.total,
    });
  }
}

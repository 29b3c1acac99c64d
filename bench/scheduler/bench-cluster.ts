/**
 * The parts of the embedded control plane that scheduling needs: a real store that flushes every commit, resource
 * actors, the auctioneer and bidders. Nodes are only API objects, with no agent or controller. As in scheduler_perf,
 * pods mount no service account token.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { schedulerDefinitions } from '../../actors/scheduler/definitions.js';
import { MemoryBus } from '../../bus/memory-bus.js';
import { ControlPlane } from '../../server/control-plane/control-plane.js';
import { actorTypes } from '../../server/wiring/cluster-actors.js';
import type { ActorResourceClient } from '../../runtime/writes/actor-resource-client.js';
import type { Draft } from '../../runtime/writes/resource-client.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import { ApiServerFactory } from '../../server/api/api-server.js';
import { createContainer } from '../../server/wiring/wiring.js';
import { Bindings } from './bindings.js';
import { highPriorityClass } from './templates.js';

const namespaces = ['default', 'sched-0', 'sched-1'] as const;

/** Number of concurrent creates. */
const BATCH = 512;

export class BenchCluster {
  private constructor(
    readonly ports: {
      clock: SystemClock;
      random: SystemRandom;
      turn: SystemTurn;
      bus: MemoryBus;
      logger: typeof silentLogger;
    },
    readonly store: LmdbStore,
    readonly controlPlane: ControlPlane,
    readonly api: ApiServerFactory,
    readonly bindings: Bindings,
    readonly folder: string,
  ) {}

  static async open(): Promise<BenchCluster> {
    const folder = mkdtempSync(path.join(tmpdir(), 'troupe-bench-'));
    const [clock, random, turn, bus] = [new SystemClock(), new SystemRandom(), new SystemTurn(), new MemoryBus()];
    const incarnation = random.uuid();
    const store = await LmdbStore.open({ directory: folder, incarnation, clock, turn });
    const ports = { clock, random, turn, bus, logger: silentLogger };
    const container = createContainer({ ...ports, store, incarnation });
    const controlPlane = container.resolve(ControlPlane);
    await controlPlane.start(actorTypes);
    await controlPlane.ensure(objects());
    const bindings = new Bindings(await controlPlane.caches.of('pods'));
    await controlPlane.run(schedulerDefinitions(), []);
    return new BenchCluster(ports, store, controlPlane, container.resolve(ApiServerFactory), bindings, folder);
  }

  get client(): ActorResourceClient {
    return this.controlPlane.clientFor('bench');
  }

  /** Calls `work` `count` times, with at most BATCH calls in flight. */
  async each(count: number, work: (index: number) => Promise<unknown>): Promise<void> {
    let next = 0;
    const worker = async () => {
      while (next < count) await work(next++);
    };
    await Promise.all(Array.from({ length: Math.min(BATCH, count) }, worker));
  }

  async close(): Promise<void> {
    this.controlPlane.stop();
    await this.store.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function objects(): Draft[] {
  return [
    ...namespaces.flatMap((name): Draft[] => [
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name } },
      {
        apiVersion: 'v1',
        kind: 'ServiceAccount',
        metadata: { name: 'default', namespace: name },
        automountServiceAccountToken: false,
      } as Draft,
    ]),
    highPriorityClass(),
  ];
}

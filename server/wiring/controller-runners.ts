/** Gives controllers their work queues, clients and views. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import { BatchingEventRecorder } from '../../runtime/writes/batching-event-recorder.js';
import type { RevisionsSeen } from '../../runtime/writes/object-asks.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import { ControllerRunner } from '../../runtime/reconcile/controller-runner.js';
import { ScanGate } from '../../runtime/reconcile/scan-gate.js';
import type { RunningController } from '../../runtime/host/controller-host.js';
import { ScopedViews } from '../../runtime/views/scoped-views.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import type { Views } from '../../runtime/views/view.js';
import { ComponentClients } from './component-clients.js';
import type { WiringPorts } from './wiring-ports.js';
import { PORTS } from './wiring-ports.js';
import type { NamespaceShard } from '../../runtime/reconcile/namespace-shard.js';
import { queueMetricsOf } from '../../runtime/metrics/queue-metrics.js';

@injectable()
export class ControllerRunners {
  #scans: ScanGate | undefined;

  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(ComponentClients) private readonly clients: ComponentClients,
    @inject(TypeCaches) private readonly caches: TypeCaches,
    @inject(LiveViews) private readonly views: LiveViews,
    @inject(BatchingEventRecorder) private readonly events: BatchingEventRecorder,
  ) {}

  /** Wraps controllers that start and stop together, without starting them. Their views are released when they stop. */
  createGroup(controllers: readonly Controller[], shard: NamespaceShard | undefined): RunningController {
    const views = new ScopedViews(this.views, shard?.routes);
    const runners = controllers.map((controller) => this.create(controller, views, shard));
    return {
      async start() {
        for (const runner of runners) await runner.start();
      },
      stop() {
        for (const runner of runners) runner.stop();
        views.close();
      },
      stats: () =>
        runners.map(({ controller: { name }, depth, backlog, runs, lastError }) => ({
          name,
          depth,
          backlog,
          runs,
          lastError,
        })),
    };
  }

  /** Creates a runner without starting it. */
  create(controller: Controller, views: Views = this.views, shard?: NamespaceShard): ControllerRunner {
    const { ports, clients, caches } = this;
    const events = this.events.by(clients.clientFor(controller.name));
    const clientFor = (name: string, seen?: RevisionsSeen) => clients.clientFor(name, seen);
    const queueMetrics = ports.metrics && queueMetricsOf(ports.metrics.controllers, controller.name);
    return new ControllerRunner(ports.tracing?.traceController(controller) ?? controller, {
      scans: (this.#scans ??= new ScanGate(ports.clock, ports.turn)),
      ...ports,
      clientFor,
      caches,
      views,
      events,
      shard,
      queueMetrics,
    });
  }
}

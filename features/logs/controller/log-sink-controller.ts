/** Sends Events to each LogSink and maintains its status. Nothing else is loaded until a sink exists. */
import type { SinkLookup } from '../engines/sink-lookup.js';
import type { Clock } from '../../../runtime/process/clock.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isFederated } from '../../../schemas/federation/federated-namespace.js';
import { LOG_SINK_TYPE, type LogSink } from '../../../schemas/log-sinks/log-sink.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Node, ObjectKey } from '../../../schemas/meta/object.js';
import type { SinkMonitor } from './sink-monitor.js';

/** A busy sink's status changes all the time, and each change is a write. */
const STATUS_INTERVAL_MS = 10_000;

export class LogSinkController implements Controller {
  readonly name = 'log-sink-controller';
  readonly concurrency = 4;
  /** By name. */
  readonly #monitors = new Map<string, SinkMonitor>();
  #context!: ControllerContext;
  #clock!: Clock;
  #unsubscribe: (() => void) | undefined;
  #isStopped = false;

  constructor(private readonly sinks: SinkLookup) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#clock = context.clock;
    await this.sinks.load();
    if (this.#isStopped) return;
    this.#unsubscribe = this.sinks.onChange((name) => context.enqueue(name));
    for (const name of this.sinks.all.keys()) context.enqueue(name);
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe?.();
    for (const monitor of this.#monitors.values()) monitor.stop();
  }

  async reconcile(name: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const monitor = await this.#monitorOf(name);
    const sink = this.sinks.all.get(name);
    if (!monitor || !sink) return done;
    monitor.update(sink);
    await monitor.checkSilentNodes((node) => isOffline(node, client));
    const snapshot = monitor.snapshot(await this.#listFederatedNamespaces());
    if (!deepEqual(snapshot.applyTo(sink), sink.status))
      await client.updateStatus<LogSink>(LOG_SINK_TYPE, name, monitor.uid, (latest) => snapshot.applyTo(latest));
    snapshot.markWritten();
    return again(STATUS_INTERVAL_MS);
  }

  async #listFederatedNamespaces(): Promise<string[]> {
    const federated = (await this.sinks.caches.of('namespaces')).list().filter(isFederated);
    return federated.map(({ name }) => name).sort();
  }

  async #monitorOf(name: string): Promise<SinkMonitor | undefined> {
    const { SinkMonitor: Monitor } = await import('./sink-monitor.js');
    const [sink, known] = [this.sinks.all.get(name), this.#monitors.get(name)];
    if (known && known.uid === sink?.metadata.uid) return known;
    known?.stop();
    this.#monitors.delete(name);
    if (!sink || this.#isStopped) return undefined;
    const monitor = new Monitor(sink, this.sinks, this.#clock, () => this.#context.enqueue(name));
    this.#monitors.set(name, monitor);
    return monitor;
  }
}

/** A deleted node is not offline: its lines will never come. */
async function isOffline(name: string, client: ResourceClient): Promise<boolean> {
  const node = (await client.read('nodes', name))?.object as Node | undefined;
  return node !== undefined && conditionOf(node.status?.conditions, 'Ready')?.status !== 'True';
}

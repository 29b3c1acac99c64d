/** The LogSinks as one process knows them. The code that delivers logs is loaded only once a sink exists. */
import type { Bus } from '../../../bus/bus.js';
import { sinkReportsSubject } from '../../../bus/subjects.js';
import type { ConnectEngine } from '../engines/connect-engine.js';
import type { Engine } from '../engines/engine.js';
import type { SinkLookup } from '../engines/sink-lookup.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Random } from '../../../runtime/process/random.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { NodeSink, ShipLogs, ShipLogsReply, SinkReport } from '../../../schemas/log-sinks/log-batch.js';
import { LOG_SINK_TYPE, type LogSink } from '../../../schemas/log-sinks/log-sink.js';
import { type ChangedEntries, followType, loadOnce } from '../../../actors/node-links/feeds/follow-type.js';
import type { SinkRelay } from './sink-relay.js';

export interface LogSinksDependencies {
  readonly caches: ResourceCaches;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  /** Replaces the network in the simulation. */
  readonly connectEngine?: ConnectEngine | undefined;
}

export class LogSinks implements SinkLookup {
  readonly all = new Map<string, LogSink>();
  readonly caches: ResourceCaches;
  readonly #listeners = new Set<(name: string) => void>();
  #relay: SinkRelay | undefined;

  constructor(private readonly deps: LogSinksDependencies) {
    this.caches = deps.caches;
  }

  async load(): Promise<void> {
    await (await this.#follow()).cache();
  }

  /**
   * Identifies the result of `forNodes`, for heartbeat replies. Undefined without sinks, and until they are loaded,
   * because a heartbeat must not wait for that.
   */
  digest(): string | undefined {
    const digest = this.all.size > 0 ? this.#relay?.digest() : undefined;
    if (digest === undefined) this.#prepare().catch(() => undefined); // The next heartbeat tries again.
    return digest;
  }

  async #prepare(): Promise<void> {
    await this.load();
    if (this.all.size > 0) await (await this.#loadRelay()).forNodes();
  }

  /** Nodes delete the cursors of sinks that are not listed, so the list must not be stale. */
  async forNodes(): Promise<{ digest: string; sinks: NodeSink[]; uids: string[] }> {
    await (await (await this.#follow()).cache())?.fresh();
    return (await this.#loadRelay()).forNodes();
  }

  /** `node` is the authenticated sender. Throws BadRequestError. */
  async ship(node: string, message: ShipLogs): Promise<ShipLogsReply> {
    await this.load();
    return (await this.#loadRelay()).ship(node, message);
  }

  async engineOf(sink: LogSink): Promise<Engine> {
    return (await this.#loadRelay()).engineOf(sink);
  }

  onChange(listener: (name: string) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  onReport(listener: (report: SinkReport) => void): () => void {
    const subscription = this.deps.bus.subscribe(sinkReportsSubject, (report) => listener(report as SinkReport));
    return () => subscription.unsubscribe();
  }

  readonly #follow = loadOnce(() =>
    followType(this.deps.caches, { type: LOG_SINK_TYPE, isCustom: true }, (entries) => this.#changed(entries)),
  );

  readonly #loadRelay = loadOnce(async () => {
    const { SinkRelay: Relay } = await import('./sink-relay.js');
    return (this.#relay = new Relay(this.all, this.deps));
  });

  #changed(entries: ChangedEntries): void {
    for (const [name, entry] of entries) {
      const [before, after] = [this.all.get(name), entry?.object as LogSink | undefined];
      if (after) this.all.set(name, after);
      else this.all.delete(name);
      const [was, is] = [before?.metadata, after?.metadata];
      if (was?.uid === is?.uid && was?.generation === is?.generation) continue;
      this.#relay?.invalidate(name);
      for (const listener of this.#listeners) listener(name);
    }
  }
}

/** Runs one shipper per sink. They share nothing but the file of cursors, so a slow sink delays no other. */
import { zstdCompressSync } from 'node:zlib';
import type { Engine } from '../engines/engine.js';
import type { NodeSink } from '../../../schemas/log-sinks/log-batch.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { LogShippingDependencies } from './log-shipping.js';
import { SinkCursors } from './sink-cursors.js';
import { type SendBatch, SinkShipper } from './sink-shipper.js';

/** Longer than a host waits for the engine. */
const SHIP_BUDGET_MS = 45_000;
/** A node that sends directly reports its results this often at most. */
const REPORT_MS = 5_000;

export class Shippers {
  /** By UID. */
  readonly #running = new Map<string, SinkShipper>();

  private constructor(
    private readonly deps: LogShippingDependencies,
    private readonly cursors: SinkCursors,
  ) {}

  static async open(deps: LogShippingDependencies): Promise<Shippers> {
    const cursors = new SinkCursors(deps.sinkCursors, deps);
    await cursors.load();
    return new Shippers(deps, cursors);
  }

  /** `uids` lists all existing sinks, including unusable ones, whose cursors must be kept. */
  update(sinks: readonly NodeSink[], uids?: readonly string[]): void {
    for (const [uid, shipper] of this.#running) {
      if (sinks.some((sink) => deepEqual(sink, shipper.sink))) continue;
      shipper.stop();
      this.#running.delete(uid);
    }
    if (uids) this.cursors.retainSinks(uids);
    for (const sink of sinks) {
      if (this.#running.has(sink.uid)) continue;
      const send = sink.direct ? this.#sendDirectly(sink.uid, sink.direct) : this.#sendThroughHost(sink.uid);
      this.#running.set(sink.uid, new SinkShipper(sink, { ...this.deps, cursors: this.cursors, send }));
    }
  }

  stop(): Promise<void> {
    this.update([]);
    return this.cursors.flush();
  }

  #sendThroughHost(sink: string): SendBatch {
    return async (streams, backlog) => {
      const message = { sink, backlog, streams: zstdCompressSync(JSON.stringify(streams)) };
      return (await this.deps.link.ask('shipLogs', message, SHIP_BUDGET_MS)).kind;
    };
  }

  /** Delivery does not depend on the control plane, so reports are sent in the background, and may be lost. */
  #sendDirectly(sink: string, { target, credentials }: NonNullable<NodeSink['direct']>): SendBatch {
    const { link, clock, nodeName: node } = this.deps;
    let engine: Engine | undefined;
    let unreported: Pick<Parameters<typeof link.ask<'shipLogs'>>[1], 'backlog' | 'result'> | undefined;
    const report = () => {
      if (unreported) link.ask('shipLogs', { sink, ...unreported }).catch(() => undefined);
      unreported = undefined;
    };
    return async (streams, backlog) => {
      const { connectEngine } = await import('../engines/connect-engine.js');
      const { addResults } = await import('../engines/engine.js');
      engine ??= (this.deps.connectEngine ?? connectEngine)(target, credentials, this.deps);
      const result = await engine.send({ node, streams });
      const earlier = unreported;
      if (earlier?.result?.kind === 'delivered' && result.kind === 'delivered') {
        const gaps = earlier.backlog.gaps + backlog.gaps;
        unreported = { backlog: { ...backlog, gaps }, result: addResults(earlier.result, result) };
      } else {
        report();
        unreported = { backlog, result };
        clock.after(REPORT_MS, report);
      }
      return result.kind;
    };
  }
}

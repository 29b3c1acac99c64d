/** The control plane's work for one sink: it sends the Events, checks the connection, and collects nodes' reports. */
import { toFailure } from '../engines/engine.js';
import type { SinkLookup } from '../engines/sink-lookup.js';
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import { BackOff } from '../../../schemas/back-off.js';
import { batchLimits, type SendResult, type SinkReport } from '../../../schemas/log-sinks/log-batch.js';
import { isSelected, type LogSink } from '../../../schemas/log-sinks/log-sink.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { PendingEvents } from './pending-events.js';
import { type HealthSnapshot, SinkHealth } from './sink-health.js';

/** Events that occur within this time share a request. */
const GATHER_MS = 1_000;
/** A sink without Events is checked this often, so that its status shows an outage before logs pile up. */
const CHECK_MS = 60_000;
const RETRY_MAX_MS = 30_000;
/** Each request has a timeout, but a batch may need hundreds of them, or wait for the store. */
const SILENT_MS = 120_000;
const noBacklog = { lagMs: 0, batchBytes: 0, remainingBytes: 0, gaps: 0 };

export class SinkMonitor {
  readonly uid: string;
  readonly #health = new SinkHealth();
  readonly #backOff = new BackOff(GATHER_MS, RETRY_MAX_MS);
  readonly #unsubscribe: () => void;
  #events: PendingEvents | undefined;
  #timer: Timer | undefined;
  /** The timer is that of the next check, which a new Event may cut short. */
  #isIdle = false;
  #isSending = false;
  #startedMs = 0;
  #isStopped = false;

  /** `onFirstResult` is called when the status should be written without waiting for the next interval. */
  constructor(
    private sink: LogSink,
    private readonly sinks: SinkLookup,
    private readonly clock: Clock,
    private readonly onFirstResult: () => void,
  ) {
    this.uid = sink.metadata.uid;
    this.#health.recordLostEvents(sink.status?.heldEvents ?? 0);
    this.#unsubscribe = sinks.onReport((report) => {
      if (report.sink === this.uid) this.#health.record(report, clock.monotonic());
    });
    this.#schedule(0);
  }

  update(sink: LogSink): void {
    const isChanged = sink.metadata.generation !== this.sink.metadata.generation;
    this.sink = sink;
    if (!isChanged) return;
    this.#health.forgetFailures();
    this.#backOff.reset();
    if (!this.#isSending) this.#schedule(0);
  }

  checkSilentNodes(isOffline: (node: string) => Promise<boolean>): Promise<void> {
    return this.#health.checkSilentNodes(this.clock.monotonic(), isOffline);
  }

  snapshot(federatedNamespaces: readonly string[] = []): HealthSnapshot {
    const nowMs = this.clock.monotonic();
    if (this.#isSending && nowMs - this.#startedMs > SILENT_MS)
      this.#health.record(
        { backlog: noBacklog, result: toFailure(new Error(`no result within ${SILENT_MS / 1_000} s`)) },
        nowMs,
      );
    const selection = { ...this.sink.spec, podSelector: undefined };
    const unshipped = federatedNamespaces.filter((namespace) =>
      isSelected(selection, { kind: 'container', id: namespace, namespace }),
    );
    const snapshot = this.#health.snapshot(nowMs, this.clock.now(), unshipped);
    const position = this.#events?.position;
    const events = {
      heldEvents: this.#events?.expiredCount ?? 0,
      ...(position !== undefined && { eventsResourceVersion: position }),
    };
    return { ...snapshot, applyTo: (sink) => ({ ...snapshot.applyTo(sink), ...events }) };
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#unsubscribe();
    this.#events?.stop();
  }

  #schedule(afterMs: number): void {
    this.#timer?.cancel();
    this.#isIdle = afterMs === CHECK_MS;
    if (!this.#isStopped) this.#timer = this.clock.after(afterMs, () => void this.#run());
  }

  async #run(): Promise<void> {
    this.#isIdle = false;
    this.#isSending = true;
    const { sink } = this;
    this.#startedMs = this.clock.monotonic();
    const report = await this.#send(sink).catch((error: unknown) => ({ backlog: noBacklog, result: toFailure(error) }));
    this.#isSending = false;
    if (sink.metadata.generation !== this.sink.metadata.generation) return this.#schedule(0);
    const isFirst = this.#health.state === 'unknown';
    this.#health.record(report, this.clock.monotonic());
    if (isFirst) this.onFirstResult();
    if (report.result.kind === 'failed') return this.#schedule(this.#backOff.next());
    this.#backOff.reset();
    if (report.backlog.remainingBytes > 0) return this.#schedule(0);
    this.#schedule(this.#events?.bytes ? GATHER_MS : CHECK_MS);
  }

  async #send(sink: LogSink): Promise<Omit<SinkReport, 'sink'>> {
    await this.#followEvents(sink);
    const engine = await this.sinks.engineOf(sink);
    const batch = this.#events?.take(batchLimits.streamsMax);
    const remainingBytes = (this.#events?.bytes ?? 0) - (batch?.bytes ?? 0);
    const streams = batch?.streams.filter(({ source }) => isSelected(sink.spec, source)) ?? [];
    const oldest = batch?.streams[0]?.lines[0]?.[1];
    const lagMs = oldest === undefined ? 0 : Math.max(0, this.clock.now() - parseTime(oldest));
    const result: SendResult = await engine.send({ streams });
    if (result.kind === 'delivered') batch?.acknowledge();
    return { result, backlog: { lagMs, batchBytes: batch?.bytes ?? 0, remainingBytes, gaps: 0 } };
  }

  /** Otherwise no host watches Events, so they are loaded only for a sink that wants them. */
  async #followEvents({ spec, status }: LogSink): Promise<void> {
    if (!spec.sources.includes('Events')) {
      this.#events?.stop();
      this.#events = undefined;
      return;
    }
    if (this.#events) return;
    const cache = await this.sinks.caches.of('events');
    if (this.#isStopped) return;
    this.#events = new PendingEvents(cache, status?.eventsResourceVersion, {
      added: () => {
        if (this.#isIdle) this.#schedule(GATHER_MS);
      },
      lost: () => this.#health.recordLostEvents(1),
    });
  }
}

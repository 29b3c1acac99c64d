/** Exports spans in batches by OTLP/HTTP. Spans are dropped rather than delaying anything or filling memory. */
import type { SpanRecord } from '../../schemas/messages/traces.js';
import { type Attributes, writeAttributes, writeResource } from '../otlp/otlp.js';
import { ProtoWriter } from '../otlp/proto-writer.js';
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';

const QUEUE_MAX = 8_192;
const BATCH_MAX = 1_024;
const GATHER_MS = 1_000;
const RETRY_MS = 5_000;
const WARN_INTERVAL_MS = 60_000;
/** OTLP allows a retry only after these statuses, and if no response arrived. */
const RETRIED = [429, 502, 503, 504];
const kindNumbers = { internal: 1, server: 2, client: 3 } as const;
const STATUS_ERROR = 2;

/** Posts an export request and resolves with the HTTP status. */
export type PostSpans = (body: Buffer) => Promise<number>;

type Queued = readonly [resource: Attributes, span: SpanRecord];

export class SpanExporter {
  readonly #queue: Queued[] = [];
  #isScheduled = false;
  #dropped = 0;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly post: PostSpans,
    private readonly ports: { readonly clock: Clock; readonly logger: Logger },
  ) {}

  add(resource: Attributes, span: SpanRecord): void {
    if (this.#queue.length >= QUEUE_MAX) return void this.#dropped++;
    this.#queue.push([resource, span]);
    if (!this.#isScheduled) this.ports.clock.after(GATHER_MS, () => void this.#run());
    this.#isScheduled = true;
  }

  /** Makes one attempt to export the next batch. Returns false if it should be retried. Never rejects. */
  async flush(): Promise<boolean> {
    const batch = this.#queue.splice(0, BATCH_MAX);
    if (batch.length === 0) return true;
    const result = await this.post(encodeSpans(batch)).catch((error: Error) => error.message);
    const isRetried = typeof result === 'string' || RETRIED.includes(result);
    const isAccepted = typeof result === 'number' && result >= 200 && result < 300;
    if (isRetried) this.#queue.unshift(...batch);
    else if (!isAccepted) this.#dropped += batch.length;
    if (!isAccepted) this.#warn(typeof result === 'string' ? result : `status ${result}`);
    else if (this.#dropped > 0) this.#warn('the queue was full');
    return !isRetried;
  }

  async #run(): Promise<void> {
    const isDone = await this.flush();
    const pauseMs = !isDone ? RETRY_MS : this.#queue.length >= BATCH_MAX ? 0 : GATHER_MS;
    this.#isScheduled = this.#queue.length > 0;
    if (this.#isScheduled) this.ports.clock.after(pauseMs, () => void this.#run());
  }

  #warn(error: string): void {
    const nowMs = this.ports.clock.monotonic();
    if (nowMs - this.#warnedMs < WARN_INTERVAL_MS) return;
    this.ports.logger.warn({ error, droppedSpans: this.#dropped }, 'failed to export spans');
    this.#warnedMs = nowMs;
    this.#dropped = 0;
  }
}

function encodeSpans(batch: readonly Queued[]): Buffer {
  const writer = new ProtoWriter();
  for (const [resource, spans] of Map.groupBy(batch, ([of]) => of))
    writeResource(writer, resource, () => {
      for (const [, span] of spans) writer.message(2, () => writeSpan(writer, span));
    });
  return writer.bytes;
}

const toUnixNano = (ms: number): bigint => BigInt(Math.round(ms * 1_000)) * 1_000n;

function writeSpan(writer: ProtoWriter, span: SpanRecord): void {
  const { parentId, error, links = [] } = span;
  writer.text(1, span.traceId, 'hex');
  writer.text(2, span.spanId, 'hex');
  if (parentId) writer.text(4, parentId, 'hex');
  writer.text(5, span.name);
  writer.whole(6, kindNumbers[span.kind ?? 'internal']);
  writer.fixed64(7, toUnixNano(span.startMs));
  writer.fixed64(8, toUnixNano(span.endMs));
  writeAttributes(writer, 9, span.attributes);
  for (const { traceId, spanId } of links)
    writer.message(13, () => {
      writer.text(1, traceId, 'hex');
      writer.text(2, spanId, 'hex');
    });
  if (error !== undefined)
    writer.message(15, () => {
      writer.text(2, error);
      writer.whole(3, STATUS_ERROR);
    });
}

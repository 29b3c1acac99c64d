/**
 * Creates spans, and remembers which span caused each recent change. Trace context is never stored in objects, so it
 * causes no writes, and a trace ends where a process loses its memory.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { SpanContext, SpanRecord } from '../../schemas/messages/traces.js';
import { dropOldest } from '../../schemas/meta/drop-oldest.js';
import type { Clock } from '../process/clock.js';
import type { Random } from '../process/random.js';

/** Longer than a pod usually waits for the scheduler, which looks up the pod's cause. */
const CAUSE_MS = 300_000;
const CAUSES_MAX = 20_000;
const ERROR_LENGTH_MAX = 512;

export type SpanOptions = Pick<SpanRecord, 'name' | 'kind' | 'attributes' | 'links'>;

export interface Span extends SpanContext {
  readonly isEnded: boolean;
  end(result?: { readonly error?: string | undefined; readonly attributes?: SpanRecord['attributes'] }): void;
}

/** A span, or the context of one in another process. */
type Parent = SpanContext & { readonly isEnded?: boolean };

export class Tracer {
  readonly #active = new AsyncLocalStorage<Parent | undefined>();
  /** By address, oldest first. */
  readonly #causes = new Map<string, { readonly span: Parent; readonly atMs: number }>();
  /** Wall time minus monotonic time. The wall clock alone has only whole milliseconds. */
  #offsetMs = 0;

  constructor(
    private readonly ports: { readonly clock: Clock; readonly random: Random },
    private readonly record: (span: SpanRecord) => void,
  ) {}

  /** The span in which the caller runs. Timers inherit the context of their creators, so an ended span does not count. */
  get active(): SpanContext | undefined {
    const span = this.#active.getStore();
    return span?.isEnded ? undefined : span;
  }

  /** Runs `work` with `span` as the active span, or without one. */
  within<T>(span: Parent | undefined, work: () => T): T {
    return span || this.#active.getStore() ? this.#active.run(span, work) : work();
  }

  /** Without a parent, starts a new trace. */
  start(parent: SpanContext | undefined, options: SpanOptions): Span {
    const ids = { traceId: parent?.traceId ?? this.#newId(16), spanId: this.#newId(8) };
    const startMs = this.#now();
    const span = {
      ...ids,
      isEnded: false,
      end: ({ error, attributes }: Parameters<Span['end']>[0] = {}) => {
        span.isEnded = true;
        this.record({
          ...options,
          ...ids,
          parentId: parent?.spanId,
          startMs,
          endMs: Math.max(startMs, this.#now()),
          attributes: { ...options.attributes, ...attributes },
          error: error?.slice(0, ERROR_LENGTH_MAX),
        });
      },
    };
    return span;
  }

  /** Returns the span that last changed the object, or is changing it, if that change was traced and is recent. */
  causeOf(address: string): SpanContext | undefined {
    const cause = this.#causes.get(address);
    if (!cause || this.ports.clock.monotonic() - cause.atMs > CAUSE_MS) return undefined;
    return { traceId: cause.span.traceId, spanId: cause.span.spanId };
  }

  /** Pass undefined for a change that is not traced. A write in progress in this process is replaced only by another. */
  setCause(address: string, span: Parent | undefined): void {
    if (this.#causes.get(address)?.span.isEnded === false && span?.isEnded !== false) return;
    this.#causes.delete(address);
    if (!span) return;
    this.#causes.set(address, { span, atMs: this.ports.clock.monotonic() });
    dropOldest(this.#causes, CAUSES_MAX);
  }

  #newId(bytes: number): string {
    return Buffer.from(this.ports.random.bytes(bytes)).toString('hex');
  }

  #now(): number {
    const { clock } = this.ports;
    const [wallMs, monotonicMs] = [clock.now(), clock.monotonic()];
    if (Math.abs(wallMs - monotonicMs - this.#offsetMs) > 5) this.#offsetMs = wallMs - monotonicMs;
    return monotonicMs + this.#offsetMs;
  }
}

/** Ends the spans when `work` settles. */
export async function endAfter<T>(spans: readonly Span[], work: () => Promise<T>): Promise<T> {
  let error: string | undefined;
  try {
    return await work();
  } catch (failure) {
    error = describeError(failure);
    throw failure;
  } finally {
    for (const span of spans) span.end({ error });
  }
}

/** The message of a rejected write can quote the object's fields, so only its reason leaves the cluster. */
function describeError(error: unknown): string {
  const { reason, name } = (error ?? {}) as { reason?: unknown; name?: unknown };
  return String((typeof reason === 'string' && reason) || (typeof name === 'string' && name) || 'Error');
}

/** Returns the attributes for an address such as `pods/default/web` or `bidder/pool-1`. */
export function attributesOf(address: string): SpanRecord['attributes'] {
  const [type, first, second] = address.split('/');
  const namespace = second === undefined ? undefined : first;
  return { 'troupe.object.type': type, 'k8s.namespace.name': namespace, 'troupe.object.name': second ?? first };
}

/** Delivers watch events to the extension's processes, in order but possibly late, and breaks watches. */
import type { ResponseSink } from '../../../gateway/api-request.js';
import type { WatchEvent } from '../../../client/transport/api-transport.js';
import type { SimProcess } from '../../world/sim-process.js';
import type { World } from '../../world/world.js';

const LATENCY_MS = 1;
const OUTAGE_MS = 3_000;
/** The SDK's back-off after an outage of that length. */
const RECONNECT_MS = 4_000;
/**
 * With a stale cache, even a correct operator keeps recreating the children of a deleted object, which the garbage
 * collector keeps deleting. That is no endless loop, so a delay ends after this many writes.
 */
const STALE_WRITES_MAX = 12;

export interface WatchClient {
  readonly type: string;
  readonly life: SimProcess;
  readonly onEvent: (event: WatchEvent) => void;
  readonly signal: AbortSignal;
}

interface OpenWatch {
  readonly type: string;
  /** Discards the events that are on their way. */
  readonly fail: (error: Error) => void;
  /** Delivers the events that are held back. */
  readonly flush: () => void;
}

export class WatchNetwork {
  readonly #open = new Set<OpenWatch>();
  /** By type. The key '' stands for all types. */
  readonly #heldUntilMs = new Map<string, number>();
  #brokenUntilMs = 0;
  #staleWrites = 0;

  constructor(private readonly world: World) {}

  /** Whether the extension's caches may be out of date because of a fault. */
  get isStale(): boolean {
    const reconnectedMs = this.#brokenUntilMs && this.#brokenUntilMs + RECONNECT_MS;
    return this.world.elapsedMs < Math.max(reconnectedMs, ...this.#heldUntilMs.values());
  }

  /** Whether lists and new watches fail. */
  get isBroken(): boolean {
    return this.world.elapsedMs < this.#brokenUntilMs;
  }

  get watchedTypes(): string[] {
    return [...new Set([...this.#open].map(({ type }) => type))].sort();
  }

  /** Holds back the events of a type, or of all types, for the next `ms`. */
  delay(ms: number, type = ''): void {
    const untilMs = Math.max(this.world.elapsedMs + ms, this.#heldUntilMs.get(type) ?? 0);
    this.#heldUntilMs.set(type, untilMs);
    this.#staleWrites = 0;
  }

  /** Call it for each write of the extension. */
  countWrite(): void {
    if (this.#heldUntilMs.size === 0 || ++this.#staleWrites < STALE_WRITES_MAX) return;
    this.#heldUntilMs.clear();
    for (const watch of this.#open) watch.flush();
  }

  breakAll(): void {
    this.#brokenUntilMs = this.world.elapsedMs + OUTAGE_MS;
    for (const watch of this.#open) watch.fail(new Error('connection reset'));
  }

  /** Connects a server's stream to a client. Settles as `ApiTransport.watch` does. */
  connect(serve: (sink: ResponseSink) => void, { type, life, onEvent, signal }: WatchClient): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const [deliveries, closers]: [(() => void)[], (() => void)[]] = [[], []];
    const close = () => {
      this.#open.delete(watch);
      signal.removeEventListener('abort', abort);
      for (const fn of closers.splice(0)) fn();
    };
    const fail = (error: Error) => {
      deliveries.length = 0;
      close();
      life.clock.after(0, () => reject(error));
    };
    const abort = () => fail(signal.reason as Error);
    // Each timer delivers the oldest event, so events cannot overtake each other.
    const deliverAfter = (ms: number) =>
      life.clock.after(ms, () => {
        try {
          deliveries.shift()?.();
        } catch (error) {
          fail(error as Error);
        }
      });
    const send = (delivery: () => void) => {
      deliveries.push(delivery);
      deliverAfter(this.#delayMs(type));
    };
    const watch = { type, fail, flush: () => deliveries.forEach(() => deliverAfter(LATENCY_MS)) };
    const sink: ResponseSink = {
      queuedBytes: 0,
      write: (bytes) => {
        const lines = this.#open.has(watch) ? Buffer.from(bytes).toString().split('\n') : [];
        for (const line of lines) if (line !== '') send(() => onEvent(JSON.parse(line) as WatchEvent));
        return true;
      },
      end: () => {
        send(resolve);
        close();
      },
      abort: () => fail(new Error('connection reset')),
      onDrain: (fn) => fn(),
      onClose: (fn) => (this.#open.has(watch) ? void closers.push(fn) : fn()),
    };
    this.#open.add(watch);
    signal.addEventListener('abort', abort);
    serve(sink);
    life.onDeath(close);
    if (signal.aborted) abort();
    return promise;
  }

  #delayMs(type: string): number {
    const untilMs = Math.max(this.#heldUntilMs.get(type) ?? 0, this.#heldUntilMs.get('') ?? 0);
    return LATENCY_MS + Math.max(0, untilMs - this.world.elapsedMs);
  }
}

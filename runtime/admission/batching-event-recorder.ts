/** Writes the events of a process: counts repeats instead of writing them again, keeps a flood of one object from the rest, and writes in the background. */
import { events as limits } from '../../schemas/limits.js';
import { dropOldest } from '../../schemas/meta/drop-oldest.js';
import { formatTime } from '../../schemas/meta/time.js';
import { keyOf } from '../../schemas/meta/object.js';
import type { Clock, Timer } from '../process/clock.js';
import { hashOf, slotOfHash } from '../shards/slots.js';
import type { Draft, EventRecorder, ResourceClient } from './resource-client.js';

type Recorded = Parameters<EventRecorder['record']>[0];

/** An event that was written or waits to be: repeats raise its count. */
interface Known {
  readonly event: Recorded;
  readonly client: ResourceClient;
  readonly name: string;
  readonly namespace: string;
  readonly firstMs: number;
  lastMs: number;
  count: number;
  state: 'new' | 'counted' | 'written';
}

/** Allowance of one source about one object: `burstPerObject` at once, one more every `refillMs`. */
interface Allowance {
  left: number;
  atMs: number;
}

export class BatchingEventRecorder {
  readonly #known = new Map<string, Known>();
  readonly #allowances = new Map<string, Allowance>();
  readonly #queue: Known[] = [];
  #lastSource = '';
  #timer: Timer | undefined;
  #dropped = 0;
  #stopped = false;

  /** `isNear`: is this shard of Events owned by this process? Names are chosen so that it is, where there is a choice: then nothing of them travels. */
  constructor(
    private readonly clock: Clock,
    private readonly isNear: (slot: number) => boolean = () => true,
  ) {}

  /** Events not written because their source said too much, or the queue was full. */
  get dropped(): number {
    return this.#dropped;
  }

  /** The recorder of one component, whose events are written in its own name, as admission and the audit log see them. */
  by(client: ResourceClient): EventRecorder {
    return { record: (event) => this.#record(event, client) };
  }

  #record(event: Recorded, client: ResourceClient): void {
    if (this.#stopped) return;
    const { involved, component } = event;
    const source = `${component}|${involved.uid}`;
    if (!this.#allowed(source)) return void this.#dropped++;
    const key = `${source}|${involved.fieldPath ?? ''}|${event.type}|${event.reason}|${event.message}`;
    const known = this.#known.get(key);
    if (known) this.#repeat(key, known);
    else this.#first(key, event, client);
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  #first(key: string, event: Recorded, client: ResourceClient): void {
    const nowMs = this.clock.now();
    const namespace = event.involved.namespace ?? 'default';
    const known: Known = {
      event,
      client,
      name: this.#name(namespace, event.involved.name, nowMs),
      namespace,
      firstMs: nowMs,
      lastMs: nowMs,
      count: 1,
      state: 'new',
    };
    this.#known.set(key, known);
    dropOldest(this.#known, limits.knownMax);
    this.#push(known);
  }

  #repeat(key: string, known: Known): void {
    known.count++;
    known.lastMs = this.clock.now();
    this.#known.delete(key); // Back to the young end.
    this.#known.set(key, known);
    if (known.state !== 'written') return;
    known.state = 'counted';
    this.#push(known);
  }

  #name(namespace: string, involved: string, nowMs: number): string {
    const begin = `${involved}.${Math.floor(nowMs * 1e6).toString(16)}`;
    const hash = hashOf(keyOf(namespace, begin));
    let serial = this.#serial();
    for (let tries = 1; tries < limits.nameTriesMax; tries++) {
      if (this.isNear(slotOfHash('events', hashOf(serial, hash)))) break;
      serial = this.#serial();
    }
    return begin + serial;
  }

  #serials = 0;

  /** Makes names of one millisecond differ. */
  #serial(): string {
    this.#serials = (this.#serials + 1) & 0xffff;
    return this.#serials.toString(16).padStart(4, '0');
  }

  #push(known: Known): void {
    if (this.#queue.length >= limits.queueMax) {
      this.#dropped++;
      return;
    }
    this.#queue.push(known);
    this.#timer ??= this.clock.after(limits.tickMs, () => void this.#tick());
  }

  /** One batch after the other, and the longer one takes, the longer the next one waits: where the cluster is busy, pods come first. */
  async #tick(): Promise<void> {
    const begunMs = this.clock.monotonic();
    await Promise.all(this.#queue.splice(0, limits.writtenPerTick).map((known) => this.#write(known)));
    const restMs = limits.restPerMs * (this.clock.monotonic() - begunMs);
    this.#timer = undefined;
    if (this.#queue.length === 0 || this.#stopped) return;
    const pauseMs = Math.min(limits.restMaxMs, Math.max(limits.tickMs, restMs));
    this.#timer = this.clock.after(pauseMs, () => void this.#tick());
  }

  async #write(known: Known): Promise<void> {
    const isNew = known.state === 'new';
    known.state = 'written';
    try {
      if (isNew) await known.client.create('events', eventObject(known), { isBrief: true });
      else
        await known.client.patch('events', `${known.namespace}/${known.name}`, {
          patchType: 'merge',
          patch: { count: known.count, lastTimestamp: formatTime(known.lastMs) },
          target: '',
          isBrief: true,
        });
    } catch {
      // An Event is a courtesy: its namespace may be going, or it may have expired.
      this.#dropped++;
    }
  }

  #allowed(source: string): boolean {
    const nowMs = this.clock.monotonic();
    const allowance = this.#allowances.get(source) ?? { left: limits.burstPerObject, atMs: nowMs };
    const left = Math.min(limits.burstPerObject, allowance.left + (nowMs - allowance.atMs) / limits.refillMs);
    // Back to the young end. V8 passes each deleted entry of a key to find it, so not for each of a flood.
    if (source !== this.#lastSource) this.#allowances.delete(source);
    this.#lastSource = source;
    this.#allowances.set(source, { left: left >= 1 ? left - 1 : left, atMs: nowMs });
    dropOldest(this.#allowances, limits.knownMax);
    return left >= 1;
  }
}

function eventObject({ event, name, namespace, firstMs, lastMs, count }: Known): Draft {
  const { involved, component, host } = event;
  return {
    kind: 'Event',
    apiVersion: 'v1',
    metadata: { name, namespace },
    involvedObject: { ...involved },
    reason: event.reason,
    message: event.message,
    source: host ? { component, host } : { component },
    firstTimestamp: formatTime(firstMs),
    lastTimestamp: formatTime(lastMs),
    count,
    type: event.type,
    reportingComponent: component,
    reportingInstance: host ?? '',
  };
}

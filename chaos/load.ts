/**
 * The write load of a chaos run, which records exactly what was acknowledged. It writes ConfigMaps in a dedicated
 * namespace, and each ConfigMap has a single writer.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterClient, ServerError } from '../client/cluster-client.js';
import { text } from 'node:stream/consumers';

/** The values that an object may have. There are two after a write with an unknown outcome. */
export interface ExpectedState {
  /** The last acknowledged value, or undefined if the object should not exist. */
  confirmed: string | undefined;
  /** The value of a write with an unknown outcome. The object is not written again after that. */
  indeterminate?: { readonly value: string | undefined };
}

export interface Acknowledged {
  readonly name: string;
  readonly kind: 'put' | 'delete';
  /** Absent for a delete, whose response does not include it. */
  readonly resourceVersion?: string | undefined;
}

export interface LoadStats {
  readonly acknowledged: number;
  readonly unknown: number;
  readonly refused: number;
  /** The longest gap between two acknowledgements, across all writers. */
  readonly longestPauseMs: number;
  /** The longest time from a write's first attempt to its acknowledgement. */
  readonly slowestWriteMs: number;
}

const clients = 4;
const updatesMax = 4;
const deadlineMs = 15_000;
const retryPauseMs = 100;

interface WriteResponse {
  readonly metadata?: { readonly resourceVersion?: string };
}

export class ChaosLoad {
  readonly known = new Map<string, ExpectedState>();
  readonly acknowledged: Acknowledged[] = [];
  /** Error responses that faults do not explain. Any entry fails the run. */
  readonly unexpected: string[] = [];
  #unknown = 0;
  #refused = 0;
  #longestPauseMs = 0;
  #slowestWriteMs = 0;
  #lastAckMs = Number.NaN;
  /** The latest start time of any acknowledged write. */
  #newestAckedStartMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;
  #running: Promise<void>[] = [];

  constructor(
    private readonly client: Pick<ClusterClient, 'open'>,
    private readonly namespace: string,
    private readonly writesPerSecond: number,
  ) {}

  /** Creates the namespace. Throws if the request fails. */
  async prepare(): Promise<void> {
    await this.#call('POST', '/api/v1/namespaces', { metadata: { name: this.namespace } });
  }

  start(): void {
    this.#running = Array.from({ length: clients }, (_, i) => this.#write(i));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#running);
  }

  async remove(): Promise<void> {
    await this.#call('DELETE', `/api/v1/namespaces/${this.namespace}`);
  }

  /** True if a write that started at or after `ms` was acknowledged. */
  wasAckedSince(ms: number): boolean {
    return this.#newestAckedStartMs >= ms;
  }

  stats(): LoadStats {
    const { length: acknowledged } = this.acknowledged;
    const [longestPauseMs, slowestWriteMs] = [this.#longestPauseMs, this.#slowestWriteMs];
    return { acknowledged, unknown: this.#unknown, refused: this.#refused, longestPauseMs, slowestWriteMs };
  }

  async #write(client: number): Promise<void> {
    for (let i = 0; !this.#isStopped; i++) await this.#runLifecycle(`w${client}-${i}`);
  }

  async #runLifecycle(name: string): Promise<void> {
    let shouldContinue = await this.#put(name, 'POST', '1');
    for (let i = 2; shouldContinue && i < 2 + updatesMax; i++) shouldContinue = await this.#put(name, 'PUT', String(i));
    if (shouldContinue && this.known.size % 2 === 0)
      await this.#writeOnce(name, undefined, () => this.#call('DELETE', this.#at(name)));
  }

  #put(name: string, method: 'POST' | 'PUT', value: string): Promise<boolean> {
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { value } };
    return this.#writeOnce(name, value, () =>
      this.#call(method, method === 'POST' ? this.#at() : this.#at(name), body),
    );
  }

  /**
   * Performs one write, retrying while it is throttled. Returns false if the object must not be written again, because
   * the outcome is unknown or the load has stopped.
   */
  async #writeOnce(name: string, value: string | undefined, call: () => Promise<WriteResponse>): Promise<boolean> {
    const known = this.known.get(name) ?? { confirmed: undefined };
    this.known.set(name, known);
    const firstMs = performance.now();
    for (;;) {
      const startedMs = performance.now();
      try {
        const { metadata } = await call();
        known.confirmed = value;
        this.#slowestWriteMs = Math.max(this.#slowestWriteMs, performance.now() - firstMs);
        this.#acknowledge(name, value, metadata?.resourceVersion, startedMs);
        await pause(Math.max(0, (clients * 1_000) / this.writesPerSecond - (performance.now() - startedMs)));
        return !this.#isStopped;
      } catch (error) {
        if (isThrottled(error)) this.#refused++;
        else {
          this.#markIndeterminate(known, value, error as Error);
          return false;
        }
      }
      if (this.#isStopped) return false;
      await pause(retryPauseMs);
    }
  }

  #acknowledge(name: string, value: string | undefined, resourceVersion: string | undefined, startedMs: number): void {
    const kind = value === undefined ? 'delete' : 'put';
    this.acknowledged.push({ name, kind, ...(kind === 'put' ? { resourceVersion } : {}) });
    const nowMs = performance.now();
    if (!Number.isNaN(this.#lastAckMs)) this.#longestPauseMs = Math.max(this.#longestPauseMs, nowMs - this.#lastAckMs);
    this.#lastAckMs = nowMs;
    this.#newestAckedStartMs = Math.max(this.#newestAckedStartMs, startedMs);
  }

  #markIndeterminate(known: ExpectedState, value: string | undefined, error: Error): void {
    known.indeterminate = { value };
    this.#unknown++;
    const isExpected = !(error instanceof ServerError) || [500, 502, 503, 504].includes(error.status.code ?? 0);
    if (!isExpected && this.unexpected.length < 10) this.unexpected.push(error.message);
  }

  #at(name?: string): string {
    return `/api/v1/namespaces/${this.namespace}/configmaps${name ? `/${name}` : ''}`;
  }

  async #call(method: string, where: string, body?: unknown): Promise<WriteResponse> {
    const response = await this.client.open(method, where, { body }, deadlineMs);
    return JSON.parse(await text(response)) as WriteResponse;
  }
}

/** A 429 response means that the write had no effect, so it can be retried. */
function isThrottled(error: unknown): boolean {
  return error instanceof ServerError && error.status.code === 429;
}

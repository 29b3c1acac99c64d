/** Runs API clients outside the cluster and on each machine, and checks the cluster's consistency guarantees. */
import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { eventually, waitFor } from '../../../harness/deadlines.js';
import type { TransportName } from './transports.js';

/**
 * One request and its result: an HTTP status (with the message for a server error), or the code of a connection error.
 */
export interface RequestRecord {
  readonly kind: 'write' | 'read';
  readonly by: string;
  readonly step: number;
  readonly name: string;
  readonly answer: string;
  /** Uses the host's monotonic clock, which all clients share. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** Sent to the clients: the current step, and the name of an object whose write was acknowledged to any client. */
export interface ClientUpdate {
  readonly step: number;
  readonly name?: string;
}

export interface ClientLocation {
  readonly name: string;
  /** Returns the current command prefix to enter the location, or undefined while it is down. */
  readonly way: () => readonly string[] | undefined;
  /** Replaces the common kubeconfig. */
  readonly kubeconfig?: string | undefined;
  /** Defaults to a connection per request. */
  readonly transport?: TransportName;
}

export interface StepVerdict {
  readonly written: number;
  /** Lost writes from any step so far. Each is reported once. */
  readonly lost: readonly string[];
  /** Number of reads that missed an acknowledged write. */
  readonly stale: number;
  /** The longest time without an acknowledged write for the external client. */
  readonly pauseMs: number;
  /** The slowest acknowledged write of the external client. */
  readonly slowestMs: number;
  /** The number of requests of all clients. */
  readonly requests: number;
  /** Counts of their failed requests, by client, kind and result. */
  readonly failed: ReadonlyMap<string, number>;
  /** When the first failed request was sent, to find it in the logs. */
  readonly failedAt: Date | undefined;
}

const OUTSIDE = 'outside';
const OUTSIDE_EVERY_MS = 100;
const INSIDE_EVERY_MS = 400;
const PATIENCE_MS = 60_000;
/** A client that is waiting for a response is not notified when the virtual IP moves to another machine. */
const SILENCE_MAX_MS = 15_000;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

export class LifecycleClients {
  readonly #living = new Map<string, ChildProcess>();
  #asked: RequestRecord[] = [];
  #told: ClientUpdate = { step: 0 };
  /** All acknowledged writes, which must exist. */
  #expected = new Set<string>();
  #lastMs: number | undefined;
  #isEnding = false;
  readonly #others: readonly ClientLocation[];

  /** `outside` enters the network that connects the machines. */
  constructor(
    private readonly kubeconfig: string,
    outside: ClientLocation['way'],
    inside: readonly ClientLocation[],
  ) {
    const persistent = (['keep-alive', 'http2'] as const).map((name) => ({ name, way: outside, transport: name }));
    this.#others = [...inside, ...persistent];
    this.#start({ name: OUTSIDE, way: outside }, OUTSIDE_EVERY_MS);
    this.#revive();
  }

  /** Restarts clients that died with their machine. */
  #revive(): void {
    if (this.#isEnding) return;
    for (const place of this.#others) if (!this.#living.has(place.name)) this.#start(place, INSIDE_EVERY_MS);
    setTimeout(() => this.#revive(), 500).unref();
  }

  #start(
    { name, way, kubeconfig = this.kubeconfig, transport = 'connections' }: ClientLocation,
    everyMs: number,
  ): void {
    const words = way();
    if (!words) return;
    const program = path.join(import.meta.dirname, 'client.js');
    const line = [...words, process.execPath, program, name, kubeconfig, String(everyMs), transport];
    const child = spawn(line[0]!, line.slice(1), { stdio: ['ignore', 'inherit', 'ignore', 'ipc'] });
    this.#living.set(name, child);
    child.on('error', () => {});
    child.on('message', (asked: RequestRecord | 'settled') =>
      asked === 'settled' ? child.emit('settled') : this.#hear(asked),
    );
    child.once('exit', () => this.#living.delete(name));
    child.send(this.#told);
  }

  #hear(asked: RequestRecord): void {
    this.#asked.push(asked);
    if (asked.kind !== 'write' || asked.answer !== '201') return;
    this.#expected.add(asked.name);
    this.#tell({ ...this.#told, name: asked.name });
  }

  acknowledged(): ReadonlySet<string> {
    return new Set(this.#expected);
  }

  /**
   * A restore loses the writes made after its backup. The time until the next write does not count as a pause, because
   * no limit is guaranteed for it.
   */
  expectOnly(names: ReadonlySet<string>): void {
    this.#expected = new Set(names);
    this.#asked = [];
    this.#lastMs = undefined;
    this.#tell({ step: this.#told.step });
  }

  #tell(told: ClientUpdate): void {
    this.#told = told;
    // The client may have just died.
    for (const child of this.#living.values()) if (child.connected) child.send(told, () => {});
  }

  /** Starts the next step. Resolves once a write of the external client is acknowledged. */
  async next(): Promise<void> {
    this.#tell({ ...this.#told, step: this.#told.step + 1 });
    await this.#acknowledged();
    this.#lastMs = this.#outside().at(-1)!.toMs;
    this.#asked = [];
  }

  /** Resolves when every request that has been sent so far has a result. */
  async settle(): Promise<void> {
    const settled = (child: ChildProcess) =>
      new Promise((resolve) => child.once('settled', resolve).once('exit', resolve).send('settle'));
    await Promise.all([...this.#living.values()].map(settled));
  }

  /** Evaluates all requests since `next`, after waiting for a new write of the external client to be acknowledged. */
  async judge(client: ClusterClient): Promise<StepVerdict> {
    await this.#acknowledged();
    const asked = this.#asked;
    const written = asked.filter(({ kind, answer }) => kind === 'write' && answer === '201');
    const expected = [...this.#expected];
    const there = await this.#there(client);
    const lost = expected.filter((name) => !there.has(name));
    for (const name of lost) this.#expected.delete(name);
    const outside = this.#outside();
    const times = [this.#lastMs ?? [], outside.map(({ toMs }) => toMs)].flat().toSorted((a, b) => a - b);
    const own = asked.filter(({ step }) => step === this.#told.step);
    const failed = own.filter(({ kind, answer }) => answer !== (kind === 'write' ? '201' : '200'));
    const byResult = Map.groupBy(failed, ({ by, kind, answer }) => `${by} ${kind} ${answer}`);
    return {
      written: written.length,
      lost,
      stale: asked.filter(
        ({ kind, name, answer }) =>
          kind === 'read' && answer === '404' && (this.#expected.has(name) || lost.includes(name)),
      ).length,
      pauseMs: Math.max(0, ...times.slice(1).map((toMs, i) => toMs - times[i]!)),
      slowestMs: Math.max(...outside.map(({ fromMs, toMs }) => toMs - fromMs)),
      requests: own.length,
      failedAt: failed[0] && new Date(Date.now() - Number(process.hrtime.bigint()) / 1e6 + failed[0].fromMs),
      failed: new Map([...byResult].map(([answer, all]) => [answer, all.length])),
    };
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    for (const child of this.#living.values()) child.disconnect();
    while (this.#living.size > 0) await pause(50);
  }

  #outside(): readonly RequestRecord[] {
    return this.#asked.filter(({ kind, by, answer }) => kind === 'write' && by === OUTSIDE && answer === '201');
  }

  async #acknowledged(): Promise<void> {
    const sinceMs = Number(process.hrtime.bigint()) / 1e6;
    const isAcknowledged = () => this.#outside().some(({ fromMs }) => fromMs > sinceMs);
    await waitFor(isAcknowledged, 'an acknowledged write', { withinMs: PATIENCE_MS, everyMs: 50 });
  }

  async #there(client: ClusterClient): Promise<ReadonlySet<string>> {
    const list = async (): Promise<readonly { metadata: { name: string } }[]> => {
      const answer = await client.open('GET', CONFIG_MAPS, { query: { labelSelector: 'step' } }, SILENCE_MAX_MS);
      return JSON.parse(await text(answer)).items;
    };
    // The last connection may point to a dead machine, and the virtual IP may still be moving.
    const items = await eventually(list, { withinMs: PATIENCE_MS, everyMs: 500 });
    return new Set(items.map(({ metadata }) => metadata.name));
  }
}

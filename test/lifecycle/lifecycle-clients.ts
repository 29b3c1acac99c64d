/** Clients of the API outside of the machines and on each of them, and whether the cluster keeps its word to them. */
import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterClient } from '../../client/cluster-client.js';

/** What a client has asked, and the answer: a status, with the message of a server that could not do it, or the word for a connection that failed. */
export interface RequestRecord {
  readonly kind: 'write' | 'read';
  readonly by: string;
  readonly step: number;
  readonly name: string;
  readonly answer: string;
  /** By the machine's monotonic clock, which all clients share. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** What clients are told: the step that has begun, and something that was acknowledged to somebody. */
export interface ClientUpdate {
  readonly step: number;
  readonly name?: string;
}

export interface ClientLocation {
  readonly name: string;
  /** The command that leads there, as it is now; undefined while there is no way. */
  readonly way: () => readonly string[] | undefined;
}

export interface StepVerdict {
  readonly written: number;
  /** Writes of all steps so far count, and each is named once. */
  readonly lost: readonly string[];
  /** Reads that did not show what their reader had been told of. */
  readonly stale: number;
  /** The longest time in which nothing was acknowledged outside. */
  readonly pauseMs: number;
  /** The longest that an acknowledged write outside has taken. */
  readonly slowestMs: number;
  /** What was refused or failed outside, by answer. */
  readonly failed: ReadonlyMap<string, number>;
}

const OUTSIDE = 'outside';
const OUTSIDE_EVERY_MS = 100;
const INSIDE_EVERY_MS = 400;
const PATIENCE_MS = 60_000;
/** Nobody tells a client that waits for an answer that the address has gone to another machine. */
const SILENCE_MAX_MS = 15_000;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

export class LifecycleClients {
  readonly #living = new Map<string, ChildProcess>();
  #asked: RequestRecord[] = [];
  #told: ClientUpdate = { step: 0 };
  /** All that was acknowledged, and has to be there. */
  #expected = new Set<string>();
  #lastMs: number | undefined;
  #isEnding = false;

  /** `outside` is the way to the network that the machines share. */
  constructor(
    private readonly kubeconfig: string,
    outside: ClientLocation['way'],
    private readonly inside: readonly ClientLocation[],
  ) {
    this.#start({ name: OUTSIDE, way: outside }, OUTSIDE_EVERY_MS);
    this.#revive();
  }

  /** Those that went with their machine. */
  #revive(): void {
    if (this.#isEnding) return;
    for (const place of this.inside) if (!this.#living.has(place.name)) this.#start(place, INSIDE_EVERY_MS);
    setTimeout(() => this.#revive(), 500).unref();
  }

  #start({ name, way }: ClientLocation, everyMs: number): void {
    const words = way();
    if (!words) return;
    const program = path.join(import.meta.dirname, 'client.js');
    const line = [...words, process.execPath, program, name, this.kubeconfig, String(everyMs)];
    const child = spawn(line[0]!, line.slice(1), { stdio: ['ignore', 'inherit', 'ignore', 'ipc'] });
    this.#living.set(name, child);
    child.on('error', () => {}).on('message', (asked: RequestRecord) => this.#hear(asked));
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

  /** A restore loses what came after its backup. The time until the next write is no pause that anybody promised to keep short. */
  expectOnly(names: ReadonlySet<string>): void {
    this.#expected = new Set(names);
    this.#asked = [];
    this.#lastMs = undefined;
    this.#tell({ step: this.#told.step });
  }

  #tell(told: ClientUpdate): void {
    this.#told = told;
    for (const child of this.#living.values()) if (child.connected) child.send(told, () => {}); // It may just have died.
  }

  /** From here on writes belong to the next step. Resolves when one outside was acknowledged. */
  async next(): Promise<void> {
    this.#tell({ ...this.#told, step: this.#told.step + 1 });
    await this.#acknowledged();
    this.#lastMs = this.#outside().at(-1)!.toMs;
    this.#asked = [];
  }

  /** Of all since `next`; first waits for a write outside that begins now. */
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
    const failed = asked.filter(
      ({ kind, by, step, answer }) =>
        kind === 'write' && by === OUTSIDE && step === this.#told.step && answer !== '201',
    );
    return {
      written: written.length,
      lost,
      stale: asked.filter(
        ({ kind, name, answer }) =>
          kind === 'read' && answer === '404' && (this.#expected.has(name) || lost.includes(name)),
      ).length,
      pauseMs: Math.max(0, ...times.slice(1).map((toMs, i) => toMs - times[i]!)),
      slowestMs: Math.max(...outside.map(({ fromMs, toMs }) => toMs - fromMs)),
      failed: new Map([...Map.groupBy(failed, ({ answer }) => answer)].map(([answer, all]) => [answer, all.length])),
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
    for (const endMs = Date.now() + PATIENCE_MS; !this.#outside().some(({ fromMs }) => fromMs > sinceMs); )
      if (Date.now() > endMs) throw new Error(`no write was acknowledged for ${PATIENCE_MS / 1_000} s`);
      else await pause(50);
  }

  async #there(client: ClusterClient): Promise<ReadonlySet<string>> {
    const list = async (): Promise<readonly { metadata: { name: string } }[]> => {
      const answer = await client.open('GET', CONFIG_MAPS, { query: { labelSelector: 'step' } }, SILENCE_MAX_MS);
      return JSON.parse(await text(answer)).items;
    };
    // The last connection may have led to a machine that died, and the address may just be on its way.
    for (const endMs = Date.now() + PATIENCE_MS; ; await pause(500)) {
      const items = await list().catch((error: Error) => error);
      if (!(items instanceof Error)) return new Set(items.map(({ metadata }) => metadata.name));
      if (Date.now() > endMs) throw items;
    }
  }
}

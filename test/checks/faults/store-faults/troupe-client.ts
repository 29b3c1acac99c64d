/**
 * Troupe as a client of the store: hosts and a gateway outside the three machines, through which ConfigMaps are written
 * continuously.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { RoleProcess } from '../../../harness/cluster/cluster-processes.js';
import { type RawApi, rawApi } from '../../../harness/cluster/raw-api.js';
import type { Verdict } from './tally.js';

const WRITE_EVERY_MS = 100;
const WAITING_MAX = 200;
const START_MAX_MS = 90_000;
const PATH = '/api/v1/namespaces/default/configmaps';

export class TroupeClient {
  readonly #nats: ChildProcess;
  readonly #api: RawApi;
  #acknowledged: { readonly name: string; readonly atMs: number }[] = [];
  #waiting = 0;
  #count = 0;

  /** Resolves when the API accepts writes. */
  static async start(folder: string, nats: string, store: string): Promise<TroupeClient> {
    const bus = spawn(nats, ['-a', '127.0.0.1', '-p', '4222'], { stdio: 'ignore' });
    const common = ['--bus', 'nats://127.0.0.1:4222', '--store', store];
    const replicated = ['--durability', 'replicated', '--replicas', '1'];
    for (const name of ['h1', 'h2'])
      new RoleProcess('host', path.join(folder, name), [...common, ...replicated, '--name', name]);
    const data = path.join(folder, 'gateway');
    const gateway = new RoleProcess('gateway', data, [...common, '--api', '127.0.0.1:6443']);
    for (let waitedMs = 0; !/ready after/.test(gateway.output); waitedMs += 100) {
      if (waitedMs > START_MAX_MS) throw new Error(`the gateway is not ready: ${gateway.output}`);
      await pause(100);
    }
    return new TroupeClient(bus, rawApi(path.join(data, 'admin.kubeconfig')));
  }

  private constructor(nats: ChildProcess, api: RawApi) {
    this.#nats = nats;
    this.#api = api;
    setInterval(() => void this.#write(), WRITE_EVERY_MS);
    process.once('exit', () => this.#nats.kill('SIGKILL'));
  }

  /** A pending write does not block other writes. */
  async #write(): Promise<void> {
    if (this.#waiting >= WAITING_MAX) return;
    this.#waiting++;
    const name = `written-${++this.#count}`;
    const body = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
    const { status } = await this.#api('POST', PATH, body).catch(() => ({ status: 0 }));
    this.#waiting--;
    if (status === 201) this.#acknowledged.push({ name, atMs: performance.now() });
  }

  /** Returns the number of acknowledged writes, the number lost, and the longest pause since the last call. */
  async judge(): Promise<Verdict> {
    const since = performance.now();
    while ((this.#acknowledged.at(-1)?.atMs ?? 0) < since) await pause(100);
    const done = this.#acknowledged;
    this.#acknowledged = done.slice(-1);
    const { body } = await this.#api('GET', PATH);
    const there = new Set(body.items.map(({ metadata }: { metadata: { name: string } }) => metadata.name));
    const pauses = done.slice(1).map(({ atMs }, i) => atMs - done[i]!.atMs);
    return {
      written: done.length,
      lost: done.filter(({ name }) => !there.has(name)).length,
      pauseMs: Math.max(0, ...pauses),
    };
  }
}

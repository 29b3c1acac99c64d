/** One probe object in each shard of two types. Writing to all of them at once shows when these shards are served. */
import { setTimeout as pause } from 'node:timers/promises';
import { slotOf, slotsOf } from '../../../../../runtime/snapshots/slots.js';
import type { ApiClient } from '../../../../harness/cluster/api-client.js';

const namespace = 'chaos-beacons';
const kinds = [
  { type: 'secrets', place: `/api/v1/namespaces/${namespace}/secrets`, apiVersion: 'v1', kind: 'Secret' },
  {
    type: 'leases.coordination.k8s.io',
    place: `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`,
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
  },
] as const;
const retryMs = 25;
const deadlineMs = 90_000;

export class Beacons {
  readonly #paths: string[] = [];
  #touched = 0;

  constructor(private readonly clients: readonly ApiClient[]) {}

  get count(): number {
    return this.#paths.length;
  }

  async make(): Promise<void> {
    await this.#until('POST', '/api/v1/namespaces', {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: namespace },
    });
    for (const { type, place, apiVersion, kind } of kinds) {
      const names = namePerSlot(type, namespace, 'beacon');
      await Promise.all(names.map((name) => this.#until('POST', place, { apiVersion, kind, metadata: { name } })));
      this.#paths.push(...names.map((name) => `${place}/${name}`));
    }
  }

  /** Writes to every beacon, retrying on errors, and returns how long the slowest took. */
  async touch(): Promise<number> {
    const began = performance.now();
    const touched = String(++this.#touched);
    const body = { metadata: { annotations: { touched } } };
    await Promise.all(this.#paths.map((path) => this.#until('PATCH', path, body)));
    return performance.now() - began;
  }

  async #until(method: string, path: string, body: object): Promise<void> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    for (let [tries, end] = [0, Date.now() + deadlineMs]; ; tries++) {
      const answer = await this.clients[tries % this.clients.length]!.request(method, path, body, type);
      if (answer.kind === 'answered' && (answer.code < 300 || answer.code === 409)) return;
      if (Date.now() > end)
        throw new Error(`${method} ${path} did not succeed for ${deadlineMs / 1_000} s: ${JSON.stringify(answer)}`);
      await pause(retryMs);
    }
  }
}

export function namePerSlot(type: string, inNamespace: string, prefix: string): string[] {
  const names = new Map<number, string>();
  for (let i = 0; names.size < slotsOf(type); i++) {
    const slot = slotOf(type, `${inNamespace}/${prefix}-${i}`);
    if (!names.has(slot)) names.set(slot, `${prefix}-${i}`);
  }
  return [...names.values()];
}

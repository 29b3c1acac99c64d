/** Continuously writes to the API and records which writes were acknowledged. */
import { setTimeout as pause } from 'node:timers/promises';
import { ClusterClient } from '../../../../client/cluster-client.js';
import { waitFor } from '../../../harness/deadlines.js';

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const EVERY_MS = 50;
/** A powered-off machine never responds, and another one may have taken over by then. */
const ANSWER_MAX_MS = 2_000;
const PATIENCE_MS = 60_000;

export class Writer {
  readonly #acknowledged = new Set<string>();
  #isEnding = false;
  #lastMs = Date.now();
  #longestMs = 0;
  readonly #over: Promise<void>;

  /** Several writers need different prefixes. */
  constructor(
    private readonly client: ClusterClient,
    private readonly prefix = 'life',
  ) {
    this.#over = this.#write();
  }

  async #write(): Promise<void> {
    for (let i = 0; !this.#isEnding; i++) {
      const name = `${this.prefix}-${i}`;
      const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } };
      try {
        (await this.client.open('POST', CONFIG_MAPS, { body }, ANSWER_MAX_MS)).resume();
        this.#acknowledged.add(name);
        this.#longestMs = Math.max(this.#longestMs, Date.now() - this.#lastMs);
        this.#lastMs = Date.now();
      } catch {
        // The outcome of the write is unknown.
      }
      await pause(EVERY_MS);
    }
  }

  /**
   * Waits for the next acknowledged write. Returns the number of acknowledged writes, those that are lost, and the
   * longest time without an acknowledgement since the last call.
   */
  async look(): Promise<{ written: number; lost: readonly string[]; pauseMs: number }> {
    const before = this.#acknowledged.size;
    await waitFor(() => this.#acknowledged.size > before, 'an acknowledged write', { withinMs: PATIENCE_MS });
    const known = [...this.#acknowledged];
    const { items } = await this.client.get<{ items: readonly { metadata: { name: string } }[] }>(CONFIG_MAPS);
    const there = new Set(items.map(({ metadata }) => metadata.name));
    const pauseMs = this.#longestMs;
    this.#longestMs = 0;
    return { written: known.length, lost: known.filter((name) => !there.has(name)), pauseMs };
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#over;
  }
}

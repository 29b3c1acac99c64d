/**
 * A client that lists once and then watches indefinitely. After each disconnect it resumes from the last version seen,
 * at any gateway that responds.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { SeededRandom } from '../../../../../simulator/world/seeded-random.js';
import type { Watched, WatchCheck } from '../check/watch-check.js';
import type { Answer, ApiClient, Json } from '../../../../harness/cluster/api-client.js';

export interface WatcherDependencies {
  readonly watched: Watched;
  readonly clients: readonly ApiClient[];
  readonly random: SeededRandom;
  readonly check: WatchCheck;
  readonly broken: (invariant: string, detail: string) => void;
}

const pauseMs = 100;
const connectionsSeconds = [5, 20, 120];

export class Watcher {
  resumes = 0;
  readonly #end = new AbortController();
  #resourceVersion = '';
  #client = 0;

  constructor(private readonly parts: WatcherDependencies) {}

  stop(): void {
    this.#end.abort();
  }

  async run(): Promise<void> {
    while (!this.#end.signal.aborted) {
      if (this.#resourceVersion === '') await this.#list();
      else await this.#watch();
      await pause(pauseMs * this.parts.random.next());
    }
  }

  get #path(): string {
    const { namespace, label } = this.parts.watched;
    const place = namespace ? `/api/v1/namespaces/${namespace}/configmaps` : '/api/v1/configmaps';
    return `${place}?${label ? `labelSelector=${label[0]}%3D${label[1]}&` : ''}`;
  }

  async #list(): Promise<void> {
    const answer = await this.#now.request('GET', this.#path);
    if (answer.kind !== 'answered' || answer.code !== 200) return this.#next();
    this.#resourceVersion = answer.body.metadata.resourceVersion;
    this.parts.check.startsAfter(this.#resourceVersion);
  }

  async #watch(): Promise<void> {
    const seconds = this.parts.random.pick(connectionsSeconds);
    const query = `watch=true&allowWatchBookmarks=true&timeoutSeconds=${seconds}&resourceVersion=${this.#resourceVersion}`;
    const answer = await this.#now.watch(`${this.#path}${query}`, (event) => this.#onEvent(event), this.#end.signal);
    this.resumes++;
    if (answer.kind !== 'answered' || answer.code !== 200) this.#refused(answer);
  }

  #onEvent(event: { type: string; object: Json }): void {
    if (event.type === 'ERROR') return this.#expired(event.object);
    this.#resourceVersion = event.object.metadata.resourceVersion;
    this.parts.check.told(event);
  }

  #refused(answer: Answer): void {
    if (answer.kind === 'answered' && ![429, 503, 504].includes(answer.code)) this.#expired(answer.body);
    this.#next();
  }

  /** No writes were lost and the log covers ten minutes, so a watch must not expire. */
  #expired(status: Json): void {
    const { watched, broken } = this.parts;
    if (status.code === 504 || status.code === 503) return;
    broken('a watch is resumed', `${watched.name} at ${this.#resourceVersion}: ${status.code} ${status.message}`);
    this.#resourceVersion = '';
  }

  get #now(): ApiClient {
    return this.parts.clients[this.#client]!;
  }

  #next(): void {
    this.#client = (this.#client + 1) % this.parts.clients.length;
  }
}

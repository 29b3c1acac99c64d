/**
 * Clients that only create objects, so that the remaining objects show which writes were lost, and clients that watch
 * throughout.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { succeeded } from '../../../../harness/cluster/api-client.js';
import { aConfigMap } from '../../../../harness/fixtures/a-workload.js';
import type { IssuedOnce } from '../check/issued-once.js';
import type { ApiClient, Json } from '../../../../harness/cluster/api-client.js';

export const itemsPath = '/api/v1/namespaces/default/configmaps';
const thinkMs = 20;
const watchSeconds = 20;

export interface Written {
  readonly name: string;
  readonly resourceVersion: string;
  /** Wall clock. */
  readonly startedMs: number;
  readonly finishedMs: number;
}

export class ItemTraffic {
  written: readonly Written[] = [];
  /** The number of watches that got 410 Gone. */
  expired = 0;
  #count = 0;
  #isOver = false;
  readonly #end = new AbortController();
  #work: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly clients: readonly ApiClient[],
    private readonly issued: IssuedOnce,
  ) {}

  /** Two writers and one watcher per client. */
  start(): void {
    const jobs = this.clients.flatMap((client) => [this.#write(client), this.#write(client), this.#watch(client)]);
    this.#work = Promise.all(jobs);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    this.#end.abort();
    await this.#work;
  }

  /** Creates one more item, retrying until it succeeds. */
  async one(client: ApiClient): Promise<Written> {
    for (;;) {
      const written = await this.#create(client);
      if (written) return written;
      await pause(thinkMs);
    }
  }

  /** Stops tracking the items that the store lost. */
  forget(isGone: (written: Written) => boolean): void {
    this.written = this.written.filter((written) => !isGone(written));
  }

  async #write(client: ApiClient): Promise<void> {
    for (; !this.#isOver; await pause(thinkMs)) await this.#create(client);
  }

  async #create(client: ApiClient): Promise<Written | undefined> {
    const [name, startedMs] = [`item-${++this.#count}`, Date.now()];
    const answer = await client.request('POST', itemsPath, aConfigMap(name));
    if (answer.kind !== 'answered' || answer.code !== 201) return undefined;
    this.issued.told(answer.body, 'ADDED');
    const { resourceVersion } = answer.body.metadata;
    const written = { name, resourceVersion, startedMs, finishedMs: Date.now() };
    this.written = [...this.written, written];
    return written;
  }

  /**
   * Works like client-go's reflector: lists, watches from there, resumes from the last version seen, and lists again
   * after a 410.
   */
  async #watch(client: ApiClient): Promise<void> {
    for (let from = ''; !this.#isOver; await pause(thinkMs)) {
      if (from === '') from = (await succeeded(() => client.request('GET', itemsPath))).body.metadata.resourceVersion;
      const onEvent = ({ type, object }: { type: string; object: Json }) => {
        if (type === 'ERROR') return void (from = this.#refused(object.code, from));
        from = object.metadata.resourceVersion;
        this.issued.told(object, type);
      };
      const query = `watch=true&timeoutSeconds=${watchSeconds}&resourceVersion=${from}`;
      const answer = await client.watch(`${itemsPath}?${query}`, onEvent, this.#end.signal);
      if (answer.kind === 'answered') from = this.#refused(answer.code, from);
    }
  }

  #refused(code: number, from: string): string {
    if (code !== 410) return from;
    this.expired++;
    return '';
  }
}

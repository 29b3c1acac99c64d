/**
 * Watches everything that the load writes, resuming after each disconnect. It must see every acknowledged write exactly
 * once and in order.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterClient } from '../client/cluster-client.js';
import { jsonLines, type WatchEvent } from '../client/json-lines.js';
import type { Acknowledged } from './load.js';

interface Watched {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
  readonly code?: number;
  readonly message?: string;
}

const resumeMs = 200;
const violationsMax = 10;

export class WatchChecker {
  readonly violations: string[] = [];
  readonly #puts = new Set<string>();
  readonly #deletes = new Set<string>();
  #last = '';
  #resumes = 0;
  #isStopped = false;
  #stream: { destroy(): void } | undefined;
  #running: Promise<void> = Promise.resolve();

  constructor(
    private readonly client: Pick<ClusterClient, 'open' | 'get'>,
    private readonly namespace: string,
  ) {}

  get resumes(): number {
    return this.#resumes;
  }

  /** Starts watching at the current resource version. */
  async start(): Promise<void> {
    const list = await this.client.get<{ metadata: { resourceVersion: string } }>(this.#path);
    this.#last = list.metadata.resourceVersion;
    this.#running = this.#follow();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#stream?.destroy();
    await this.#running;
  }

  /** Returns the acknowledged writes that the watch has not seen. */
  missing(acknowledged: readonly Acknowledged[]): string[] {
    const isSeen = ({ kind, name, resourceVersion }: Acknowledged) =>
      kind === 'delete' ? this.#deletes.has(name) : this.#puts.has(resourceVersion!);
    return acknowledged.filter((write) => !isSeen(write)).map(({ kind, name }) => `${kind} of ${name}`);
  }

  /** Records one watch event and checks its order. */
  observe({ type, object }: WatchEvent<Watched>): void {
    if (type === 'ERROR') return this.#addViolation(`the watch received error ${object.code}: ${object.message}`);
    const { name, resourceVersion } = object.metadata;
    if (type === 'BOOKMARK') {
      if (isNewer(this.#last, resourceVersion))
        this.#addViolation(`a bookmark went backwards from ${this.#last} to ${resourceVersion}`);
    } else if (!isNewer(resourceVersion, this.#last))
      this.#addViolation(`${name} at ${resourceVersion} came after ${this.#last}`);
    else if (type === 'DELETED') this.#deletes.add(name);
    else this.#puts.add(resourceVersion);
    if (isNewer(resourceVersion, this.#last)) this.#last = resourceVersion;
  }

  get #path(): string {
    return `/api/v1/namespaces/${this.namespace}/configmaps`;
  }

  async #follow(): Promise<void> {
    while (!this.#isStopped) {
      await this.#watchOnce().catch(() => {}); // Disconnects are expected; what is checked is the resume.
      if (this.#isStopped) return;
      this.#resumes++;
      await pause(resumeMs);
    }
  }

  async #watchOnce(): Promise<void> {
    const query = { watch: 'true', resourceVersion: this.#last, allowWatchBookmarks: 'true' };
    const response = await this.client.open('GET', this.#path, { query });
    this.#stream = response;
    for await (const event of jsonLines<WatchEvent<Watched>>(response)) {
      this.observe(event);
      if (event.type === 'ERROR') return;
    }
  }

  #addViolation(what: string): void {
    if (this.violations.length < violationsMax) this.violations.push(what);
  }
}

const isNewer = (version: string, other: string): boolean => BigInt(version || 0) > BigInt(other || 0);

/** Runs all clients, and checks their responses as the history grows. */
import { setTimeout as pause } from 'node:timers/promises';
import { SeededRandom } from '../../../../../simulator/world/seeded-random.js';
import type { ChaosCluster } from '../cluster/chaos-cluster.js';
import { clusterName } from '../cluster/chaos-cluster.js';
import type { Operation } from '../check/operation.js';
import { OperationCheck } from '../check/operation-check.js';
import type { Verdict } from '../check/verdict.js';
import { WatchCheck } from '../check/watch-check.js';
import { LogFollower } from '../model/log-follower.js';
import { ApiClient, endpointOf, succeeded } from '../../../../harness/cluster/api-client.js';
import { AcknowledgedRevision } from './acknowledged-revision.js';
import { namePerSlot } from './beacons.js';
import { Watcher } from './watcher.js';
import { Writer } from './writer.js';

export interface TrafficSize {
  readonly writers: number;
  readonly names: number;
  readonly thinkMs: number;
  /** How long watches may take to catch up at the end. */
  readonly recoveryMs?: number;
}

const namespace = 'chaos-load';
const calmDeadlineMs = 60_000;

export class Traffic {
  readonly operations: OperationCheck;
  readonly #follower: LogFollower;
  readonly #clients: ApiClient[] = [];
  #own: ApiClient | undefined;
  readonly #writers: Writer[] = [];
  readonly #watchers: Watcher[] = [];
  readonly #watchChecks: WatchCheck[] = [];
  readonly #waiting: { readonly round: number; readonly operation: Operation }[] = [];
  #writing: Promise<unknown> = Promise.resolve();
  #watching: Promise<unknown> = Promise.resolve();

  /** `onEnded` is called with each finished operation, for the report. */
  constructor(
    private readonly cluster: ChaosCluster,
    private readonly verdict: Verdict,
    private readonly seed: number,
    private readonly size: TrafficSize,
    private readonly onEnded: (operation: Operation) => void,
  ) {
    this.#follower = new LogFollower(cluster.storeUrl, clusterName, 'configmaps', verdict.broken, () => this.#check());
    this.operations = new OperationCheck(this.#follower.history, verdict);
  }

  async start(): Promise<void> {
    const first = this.client(0);
    await succeeded(() => first.request('POST', '/api/v1/namespaces', aNamespace(namespace)));
    this.#follower.start();
    const told = new AcknowledgedRevision();
    for (let i = 0; i < this.size.writers; i++) this.#addWriter(i, told);
    if (this.size.writers > 0) this.#addWatchers();
    this.#writing = Promise.all(this.#writers.map((writer) => writer.run()));
    this.#watching = Promise.all(this.#watchers.map((watcher) => watcher.run()));
  }

  /** The client for the scenario's own requests. */
  get own(): ApiClient {
    return (this.#own ??= this.client(0));
  }

  /** Creates a separate client for the given gateway. */
  client(gateway: number): ApiClient {
    const { gateways } = this.cluster;
    const client = new ApiClient(endpointOf(gateways[gateway % gateways.length]!.kubeconfig));
    this.#clients.push(client);
    return client;
  }

  /** Creates a client for each gateway, starting with the given one. */
  #clientsFrom(gateway: number): ApiClient[] {
    return this.cluster.gateways.map((_, i) => this.client(gateway + i));
  }

  /** Creates and deletes one object in each shard, all at once. The requests are checked like the writers' own. */
  async createAndDeleteInEachShard(): Promise<void> {
    const names = namePerSlot('configmaps', namespace, 'item-of-shard');
    await Promise.all(names.map((name) => this.#writers[0]!.createAndDelete(name)));
  }

  #addWriter(i: number, told: AcknowledgedRevision): void {
    const random = new SeededRandom(this.seed, `writer ${i}`);
    const recorder = {
      began: (id: string, key: string) => this.operations.began(id, key),
      ended: (operation: Operation) => {
        this.onEnded(operation);
        this.#waiting.push({ round: this.#follower.round + 1, operation });
      },
    };
    const parts = { name: `w${i}`, clients: this.#clientsFrom(i), random, told, recorder, namespace, ...this.size };
    this.#writers.push(new Writer(parts));
  }

  #addWatchers(): void {
    this.#addWatcher(0, { name: 'watch of all' });
    this.#addWatcher(1, { name: 'watch of a namespace', namespace });
    this.#addWatcher(0, { name: 'watch of a label', namespace, label: ['tier', 'a'] });
  }

  #addWatcher(gateway: number, watched: ConstructorParameters<typeof WatchCheck>[0]): void {
    const check = new WatchCheck(watched, this.#follower.history, this.verdict);
    const random = new SeededRandom(this.seed, watched.name);
    const clients = this.#clientsFrom(gateway);
    this.#watchChecks.push(check);
    this.#watchers.push(new Watcher({ watched, clients, random, check, broken: this.verdict.broken }));
  }

  #check(): void {
    const { round } = this.#follower;
    while (this.#waiting.length > 0 && this.#waiting[0]!.round <= round)
      this.operations.ended(this.#waiting.shift()!.operation);
    for (const check of this.#watchChecks) check.advance();
  }

  get resumes(): number {
    return this.#watchers.reduce((sum, { resumes }) => sum + resumes, 0);
  }

  get revisions(): number {
    return this.#follower.history.newest;
  }

  /** Stops the writers, waits until the watches have caught up, and runs the final checks. */
  async finish(): Promise<void> {
    for (const writer of this.#writers) writer.stop();
    await this.#writing;
    for (const end = Date.now() + (this.size.recoveryMs ?? calmDeadlineMs); ; await pause(200)) {
      await this.#follower.caughtUp();
      const late = this.#watchChecks.filter((check) => check.missing() > 0);
      if (late.length === 0 && this.#waiting.length === 0) break;
      if (Date.now() < end) continue;
      for (const check of late)
        this.verdict.broken('a watch has no gap', `${check.name} misses ${check.missing()} at the end`);
      break;
    }
    for (const watcher of this.#watchers) watcher.stop();
    await this.#watching;
    await this.#follower.caughtUp();
    this.operations.complete();
    if (this.size.writers > 0) await this.#compareLists();
  }

  async #compareLists(): Promise<void> {
    for (const [i, gateway] of this.cluster.gateways.entries()) {
      const read = () => this.client(i).request('GET', `/api/v1/namespaces/${namespace}/configmaps`);
      const answer = await succeeded(read).catch((error: Error) => error);
      if (answer instanceof Error) {
        this.verdict.broken('the cluster recovers by itself', `${gateway.process.name} gives ${answer.message}`);
        continue;
      }
      const { body } = answer;
      const expected = this.operations.listAt(namespace, this.#follower.history.newest);
      const found = body.items
        .map(({ metadata }: typeof body) => `${metadata.name} ${metadata.resourceVersion}`)
        .sort();
      this.verdict.saw('final lists');
      const load = (lines: readonly string[]) => lines.filter((line) => line.startsWith('item-')).join(', ');
      if (load(found) !== load(expected))
        this.verdict.broken(
          'nothing acknowledged is lost',
          `${gateway.process.name} shows ${load(found)} instead of ${load(expected)}`,
        );
    }
  }

  async end(): Promise<void> {
    for (const each of [...this.#writers, ...this.#watchers]) each.stop();
    for (const client of this.#clients) client.close();
    await this.#follower.stop();
  }
}

const aNamespace = (name: string) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });

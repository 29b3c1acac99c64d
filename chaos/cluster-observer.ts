/** Observes Troupe itself during a chaos run: shard ownership and, under a write load, writes and a watch. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterClient } from '../client/cluster-client.js';
import type { ClusterAdmin } from '../server/admin/cluster-admin.js';
import * as checks from './checks.js';
import { ChaosLoad, type LoadStats } from './load.js';
import type { Check } from './report.js';
import { type Ownership, ShardChecker } from './shard-checker.js';
import { WatchChecker } from './watch-checker.js';

export interface LoadSettings {
  readonly client: ClusterClient;
  readonly namespace: string;
  readonly writesPerSecond: number;
}

const sampleMs = 400;
const sampleEveryMs = 200;
const watchLagMs = 10_000;

export class ClusterObserver {
  /** Hosts whose lost leases are expected. */
  readonly faultedHosts = new Set<string>();
  readonly #shards = new ShardChecker();
  readonly #load: ChaosLoad | undefined;
  readonly #watch: WatchChecker | undefined;
  #owned: Ownership = { shards: 0, withoutOwner: [] };
  /** When the latest sample that hosts answered began. */
  #sampledMs = Number.NEGATIVE_INFINITY;
  #sampling: Promise<void> | undefined;
  #isStopped = false;

  constructor(
    private readonly admin: Pick<ClusterAdmin, 'hosts'>,
    private readonly settings: LoadSettings | undefined,
  ) {
    if (!settings) return;
    this.#load = new ChaosLoad(settings.client, settings.namespace, settings.writesPerSecond);
    this.#watch = new WatchChecker(settings.client, settings.namespace);
  }

  /** Throws if the hosts cannot be queried or the load cannot start. */
  async start(): Promise<void> {
    this.#owned = this.#shards.observe((await this.admin.hosts()).reports);
    await this.#load?.prepare();
    await this.#watch?.start(); // Before the first write, so that the watch must see every write.
    this.#load?.start();
    this.#sampling = this.#sampleUntilStopped();
  }

  get hasAllOwners(): boolean {
    return this.#owned.withoutOwner.length === 0;
  }

  /** Whether, since `ms`, every shard was seen with an owner and a new write was acknowledged. */
  isHealthySince(ms: number): boolean {
    return this.#sampledMs >= ms && this.hasAllOwners && (this.#load?.wasAckedSince(ms) ?? true);
  }

  /** Stops the load and checks the invariants. `whyNoLoad` adds those of the load as not checked, if there is none. */
  async finish(lastedMs: number, whyNoLoad?: string): Promise<{ checks: Check[]; traffic: LoadStats | undefined }> {
    // Later samples may catch shards moving back to a restarted host.
    const owned = this.#owned;
    await this.#load?.stop();
    await this.#waitForWatch();
    await this.#watch?.stop();
    this.#isStopped = true;
    await this.#sampling;
    const ofLoad = await this.#loadChecks(whyNoLoad);
    await this.#load?.remove().catch(() => {}); // A failure only leaves a `chaos-…` namespace behind.
    const leases = checks.leaseCheck(this.#shards, this.faultedHosts, lastedMs);
    const all = [...ofLoad, checks.ownerCheck(owned), checks.claimCheck(this.#shards), leases];
    return { checks: all, traffic: this.#load?.stats() };
  }

  async #sampleUntilStopped(): Promise<void> {
    while (!this.#isStopped) {
      const beganMs = performance.now();
      const seen = await this.admin.hosts(sampleMs).catch(() => undefined);
      // If no host answers, the previous sample stays in effect and no fault counts as recovered.
      if (seen) [this.#owned, this.#sampledMs] = [this.#shards.observe(seen.reports), beganMs];
      await pause(sampleEveryMs);
    }
  }

  async #waitForWatch(): Promise<void> {
    const [watch, load] = [this.#watch, this.#load];
    const endMs = performance.now() + watchLagMs;
    while (watch && load && watch.missing(load.acknowledged).length > 0 && performance.now() < endMs)
      await pause(sampleEveryMs);
  }

  async #loadChecks(whyNoLoad: string | undefined): Promise<Check[]> {
    const [settings, load, watch] = [this.settings, this.#load, this.#watch];
    if (!settings || !load || !watch)
      return whyNoLoad
        ? (['writes', 'answers', 'watch'] as const).map((name) => checks.notChecked(name, whyNoLoad))
        : [];
    const writes = await checks
      .writeCheck(load, settings.client, `/api/v1/namespaces/${settings.namespace}/configmaps`)
      .catch((error: Error) => checks.notChecked('writes', error.message));
    return [writes, checks.answerCheck(load), checks.watchCheck(watch, load)];
  }
}

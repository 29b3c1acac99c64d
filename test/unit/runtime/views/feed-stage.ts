/** Writers and readers of one type in one store, connected by a bus whose message delivery the test controls. */
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { ChangePublisher } from '../../../../runtime/host/change-publisher.js';
import { HeadPublisher } from '../../../../runtime/host/head-publisher.js';
import type { PublishedCommit } from '../../../../runtime/host/group-commit.js';
import { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import type { CommitEntry, LogEntry, OwnerToken } from '../../../../runtime/snapshots/snapshot-store.js';
import type { StoreLimits } from '../../../../runtime/snapshots/store-limits.js';
import { ChangeFeeds } from '../../../../runtime/views/change-feeds.js';
import type { TypeCache } from '../../../../runtime/views/type-cache.js';
import { TypeCaches } from '../../../../runtime/views/type-caches.js';
import { kindByType, kinds } from '../../../../schemas/kind-registry.js';
import { encodeCanonical } from '../../../../schemas/meta/canonical.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { GatewayCore } from '../../../../gateway/gateway-server.js';
import { versionInfo } from '../../../../gateway/discovery/version.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';
import { ADMIN, FakeSink, parsed } from '../../../harness/stage/gateway-fakes.js';

export const TYPE = 'configmaps';

/** The delay in milliseconds of each copy of a message. An empty list drops the message. */
export type Fate = (subject: string) => readonly number[];

class FatefulBus extends MemoryBus {
  fate: Fate = () => [0];

  constructor(private readonly time: ManualClock) {
    super();
  }

  override publish(subject: string, message: unknown): void {
    for (const delayMs of this.fate(subject)) {
      if (delayMs === 0) super.publish(subject, message);
      else this.time.after(delayMs, () => super.publish(subject, message));
    }
  }
}

export class FeedStage {
  readonly clock = new ManualClock();
  readonly bus = new FatefulBus(this.clock);
  readonly store: MemoryStore;
  /** Every entry that was ever durable, including those lost later. */
  readonly history: LogEntry[] = [];
  logReads = 0;
  newestReads = 0;

  constructor(limits: Partial<StoreLimits> = {}) {
    const { clock } = this;
    const onDurable = (_type: string, entries: readonly LogEntry[]) => this.history.push(...entries);
    this.store = new MemoryStore({ clock, turn: new SystemTurn(), incarnation: 'first', limits, onDurable });
    const readLog = this.store.readLog.bind(this.store);
    this.store.readLog = (...parameters) => (this.logReads++, readLog(...parameters));
    const newest = this.store.newest.bind(this.store);
    this.store.newest = (...parameters) => (this.newestReads++, newest(...parameters));
  }

  /** Drops every message until `loud` is called. */
  silence(): void {
    this.bus.fate = () => [];
  }

  loud(): void {
    this.bus.fate = () => [0];
  }

  async writer(slot = 0): Promise<Writer> {
    const writer = new Writer(this, slot);
    await writer.claim();
    return writer;
  }

  async reader(random = 0.5): Promise<Reader> {
    const reader = new Reader(this, random);
    await reader.caches.of(TYPE);
    return reader;
  }

  heads(): HeadPublisher {
    const { clock, store, bus } = this;
    const heads = new HeadPublisher({ clock, store, bus, ownedTypes: () => [TYPE], onGenerationBumpNeeded: () => {} });
    heads.start();
    return heads;
  }

  /**
   * Replaces the store with a new server that has the contents of `backup` (by default, everything), and bumps the
   * generation if `isRaised`.
   */
  async restart(incarnation: string, backup = this.store.backup(), isRaised = true): Promise<void> {
    this.store.restore(backup, incarnation);
    if (isRaised) await this.store.bumpGeneration([TYPE], 0);
  }
}

/** A host that owns one slot. */
export class Writer {
  #token: OwnerToken | undefined;
  readonly #publisher: ChangePublisher;

  constructor(
    private readonly stage: FeedStage,
    private readonly slot: number,
  ) {
    this.#publisher = new ChangePublisher(stage.bus, silentLogger);
  }

  async claim(): Promise<void> {
    this.#token = (await this.stage.store.claim(TYPE, [this.slot], `writer-${this.slot}`)).get(this.slot);
  }

  put(name: string, labels: Record<string, string> = {}): Promise<number> {
    return this.#commit(name, { kind: 'put', bytes: encodeCanonical(aConfigMap(name, labels)) });
  }

  remove(name: string): Promise<number> {
    return this.#commit(name, { kind: 'delete', bytes: encodeCanonical(aConfigMap(name)) });
  }

  /** Commits many markers without publishing them. */
  async markers(count: number): Promise<void> {
    const entry = { slot: this.slot, token: this.#token!, key: undefined, expected: undefined };
    for (let left = count; left > 0; left -= 128) {
      const batch = Array.from({ length: Math.min(128, left) }, () => ({
        ...entry,
        write: { kind: 'marker' as const },
      }));
      await this.stage.store.commit(TYPE, batch);
    }
  }

  async #commit(name: string, write: CommitEntry['write']): Promise<number> {
    const key = keyOfName(name);
    const found = await this.stage.store.get(TYPE, key);
    const entry: CommitEntry = {
      slot: this.slot,
      token: this.#token!,
      key,
      expected: found?.revision ?? 0,
      write,
      previous: found && { labels: (JSON.parse(Buffer.from(found.bytes).toString()) as KubeObject).metadata.labels },
    };
    const [outcome] = await this.stage.store.commit(TYPE, [entry]);
    if (outcome?.kind !== 'committed') throw new Error(`not committed: ${JSON.stringify(outcome)}`);
    const { storeGeneration, revision } = outcome;
    const commit: PublishedCommit = { entry, storeGeneration, revision, object: undefined };
    this.#publisher.committed(TYPE, [commit]);
    return revision;
  }
}

/** A gateway with its own caches. */
export class Reader {
  readonly feeds: ChangeFeeds;
  readonly caches: TypeCaches;
  readonly core: GatewayCore;

  constructor(
    private readonly stage: FeedStage,
    chance: number,
  ) {
    const { store, bus, clock } = stage;
    const turn = new SystemTurn();
    const random = { next: () => chance, uuid: () => 'uuid', bytes: (count: number) => new Uint8Array(count) };
    this.feeds = new ChangeFeeds({ store, bus, clock, random, turn, logger: silentLogger });
    this.caches = new TypeCaches(kindByType, store, clock, {
      soleWriter: false,
      feeds: this.feeds,
      waitsForStore: true,
    });
    const client = { as: () => client } as any;
    const version = versionInfo('0.0.0', 'linux/amd64', 'v24');
    this.core = new GatewayCore({
      catalog: new KindCatalog(kinds),
      version,
      caches: this.caches,
      client,
      clock,
      random,
      turn,
      logger: silentLogger,
    });
  }

  get cache(): TypeCache {
    return this.caches.loaded(TYPE)!;
  }

  /** `name@revision` of everything in the cache. */
  get names(): string[] {
    return this.cache.list().map(({ name, revision }) => `${name}@${revision}`);
  }

  /** The generation and revision of the cache. */
  get position(): [number, number] {
    return [this.cache.storeGeneration, this.cache.revision];
  }

  async get(target: string): Promise<{ status: number; body: any; headers: Record<string, unknown> }> {
    const response = await this.core.server.handle({
      method: 'GET',
      target,
      headers: {},
      body: undefined,
      identity: ADMIN,
    });
    return { ...parsed(response), headers: response.headers as Record<string, unknown> };
  }

  /** Sends a GET and advances the clock by `ms` while it is pending. */
  async getWhile(target: string, ms: number): Promise<{ status: number; body: any; headers: Record<string, unknown> }> {
    const answer = this.get(target);
    for (let i = 0; i < 5; i++) await settle();
    await this.stage.clock.advance(ms);
    return answer;
  }

  async watch(query = ''): Promise<FakeSink> {
    const target = `/api/v1/configmaps?watch=1&${query}`;
    const response = await this.core.server.handle({
      method: 'GET',
      target,
      headers: {},
      body: undefined,
      identity: ADMIN,
    });
    const sink = new FakeSink();
    if (!response.run) throw new Error(`no watch: ${JSON.stringify(parsed(response))}`);
    response.run(sink);
    await settle();
    return sink;
  }
}

/** `ADDED a@2` for each event, with the raw resourceVersion. */
export const receivedEvents = (sink: FakeSink): string[] =>
  sink.events.map(({ type, object }) =>
    type === 'ERROR'
      ? `ERROR ${object.code}`
      : `${type} ${object.metadata.name ?? ''}@${object.metadata.resourceVersion}`,
  );

/** A name may begin with its namespace and a slash. */
const keyOfName = (name: string): string => (name.includes('/') ? name : `default/${name}`);

export function aConfigMap(name: string, labels: Record<string, string> = {}): KubeObject {
  const [namespace, ownName] = keyOfName(name).split('/');
  const metadata = { name: ownName, namespace, uid: `uid-${name}`, labels };
  return { kind: 'ConfigMap', apiVersion: 'v1', metadata } as unknown as KubeObject;
}

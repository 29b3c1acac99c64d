/**
 * A store that sends each call to the server that holds its type. Its map may be outdated: only the one server whose
 * copy is `serving` accepts writes and confirms reads.
 */
import type {
  AskRecord,
  CommitEntry,
  CommitOutcome,
  GenerationRecord,
  LogRead,
  Newest,
  OwnerToken,
  PastRead,
  RecordedOwner,
  SnapshotStore,
  StoredSnapshot,
  StoreType,
} from '../snapshot-store.js';
import { MapFollower, type MapFollowerDependencies } from './map-follower.js';
import { isActorType } from './movable-types.js';
import { HOME } from './store-map.js';

type Outcomes = readonly CommitOutcome[] | Error;
type Guards = ReadonlyMap<string, string | null>;

/** Reported for the types of a server that does not reply, so that the other types of the same read are served. */
const UNAVAILABLE: Newest = { runId: '', storeGeneration: 0, revision: 0, raiseDue: true };

export class RoutedStore implements SnapshotStore {
  #refreshing: Promise<void> | undefined;

  static async open(dependencies: MapFollowerDependencies): Promise<RoutedStore> {
    const servers = new MapFollower(dependencies);
    await servers.start();
    return new RoutedStore(servers, dependencies.home.store);
  }

  private constructor(
    private readonly servers: MapFollower,
    private readonly home: SnapshotStore,
  ) {}

  #of(type: StoreType): SnapshotStore {
    return this.servers.server(this.servers.nameOf(type)).store;
  }

  /** Calls each server with its types. `fallback` gives the value for the types of a server that fails. */
  async #gather<T>(
    types: Iterable<StoreType>,
    call: (store: SnapshotStore, types: StoreType[]) => Promise<ReadonlyMap<StoreType, T>>,
    fallback: (error: Error) => T,
  ): Promise<ReadonlyMap<StoreType, T>> {
    const parts = [...Map.groupBy(types, (type) => this.servers.nameOf(type))].map(async ([name, some]) => {
      try {
        return [...(await call(this.servers.server(name).store, some))];
      } catch (error) {
        return some.map((type) => [type, fallback(error as Error)] as const);
      }
    });
    return new Map((await Promise.all(parts)).flat());
  }

  async commit(type: StoreType, entries: readonly CommitEntry[]): Promise<readonly CommitOutcome[]> {
    return this.#of(type).commit(type, entries);
  }

  commitAll(batches: ReadonlyMap<StoreType, readonly CommitEntry[]>): Promise<ReadonlyMap<StoreType, Outcomes>> {
    return this.#gather<Outcomes>(
      batches.keys(),
      (store, types) => store.commitAll(new Map(types.map((type) => [type, batches.get(type)!]))),
      (error) => error,
    );
  }

  async newest(types: readonly StoreType[]): Promise<ReadonlyMap<StoreType, Newest>> {
    const found = await this.#gather(
      types,
      (store, some) => store.newest(some),
      () => UNAVAILABLE,
    );
    if (found.values().some(({ raiseDue }) => raiseDue))
      this.#refreshing ??= this.servers
        .refresh()
        .catch(() => {})
        .finally(() => (this.#refreshing = undefined));
    return found;
  }

  /**
   * Skips the types that are being moved or whose server does not reply. Actors and controllers rely on being restarted
   * whenever a resource type is bumped, as they are with one server. Their bump is therefore recorded as due first, so
   * that it also happens if this process dies.
   */
  async bumpGeneration(types: readonly StoreType[], seenGeneration: number): Promise<void> {
    await this.servers.refresh();
    const actors = types.filter(isActorType);
    const due = await this.#findDue(types.filter((type) => !isActorType(type)));
    if (due.length > 0) await this.servers.server(HOME).requireBump(actors);
    await Promise.all(
      [...Map.groupBy(due, ([, store]) => store)].map(([store, some]) =>
        store.bumpGeneration(
          some.map(([type]) => type),
          seenGeneration,
        ),
      ),
    );
    await this.home.bumpGeneration(actors, seenGeneration);
  }

  async #findDue(types: readonly StoreType[]): Promise<(readonly [StoreType, SnapshotStore])[]> {
    const checks = [...(await this.newest(types))].map(async ([type, newest]) => {
      if (newest === UNAVAILABLE || !newest.raiseDue) return [];
      const server = this.servers.server(this.servers.nameOf(type));
      return (await server.mark(type)).state === 'serving' ? [[type, server.store] as const] : [];
    });
    return (await Promise.all(checks)).flat();
  }

  async types(): Promise<readonly StoreType[]> {
    const lists = this.servers.names.map(async (name) =>
      (await this.servers.server(name).store.types()).filter((type) => this.servers.nameOf(type) === name),
    );
    return (await Promise.all(lists)).flat();
  }

  async owner(type: StoreType, slot: number): Promise<RecordedOwner> {
    return this.#of(type).owner(type, slot);
  }

  async claim(...args: Parameters<SnapshotStore['claim']>): Promise<ReadonlyMap<number, OwnerToken>> {
    return this.#of(args[0]).claim(...args);
  }

  async release(type: StoreType, slots: readonly number[], incarnation: string): Promise<void> {
    return this.#of(type).release(type, slots, incarnation);
  }

  async setGuards(type: StoreType, guards: Guards): Promise<void> {
    return this.#of(type).setGuards(type, guards);
  }

  async swapGuards(type: StoreType, guards: Guards, seen: Guards): Promise<boolean> {
    return this.#of(type).swapGuards(type, guards, seen);
  }

  async guard(type: StoreType, name: string): Promise<string | null> {
    return this.#of(type).guard(type, name);
  }

  async *load(...args: Parameters<SnapshotStore['load']>): AsyncIterable<readonly StoredSnapshot[]> {
    yield* this.#of(args[0]).load(...args);
  }

  async get(type: StoreType, key: string): Promise<StoredSnapshot | undefined> {
    return this.#of(type).get(type, key);
  }

  async readLog(type: StoreType, from: number, entriesMax: number): Promise<LogRead> {
    return this.#of(type).readLog(type, from, entriesMax);
  }

  async readPast(type: StoreType, at: number, from: number, entriesMax: number): Promise<PastRead> {
    return this.#of(type).readPast(type, at, from, entriesMax);
  }

  async asks(...args: Parameters<SnapshotStore['asks']>): Promise<readonly AskRecord[]> {
    return this.#of(args[0]).asks(...args);
  }

  async generations(type: StoreType): Promise<readonly GenerationRecord[]> {
    return this.#of(type).generations(type);
  }

  getRecord(name: string): Promise<Uint8Array | undefined> {
    return this.home.getRecord(name);
  }

  putRecord(name: string, bytes: Uint8Array): Promise<void> {
    return this.home.putRecord(name, bytes);
  }

  putRecordIfAbsent(name: string, bytes: Uint8Array): Promise<Uint8Array> {
    return this.home.putRecordIfAbsent(name, bytes);
  }

  async close(): Promise<void> {
    await Promise.all([this.servers.stop(), this.home.close()]);
  }
}

/** A process's connection to one simulated store server, and the copy of a type between two of them. */
import { DurableType } from '../../../runtime/snapshots/memory-durable.js';
import type { Move } from '../../../runtime/snapshots/servers/store-map.js';
import type { StoreServer, TypeCopy } from '../../../runtime/snapshots/servers/store-server.js';
import { GenerationBumpNeededError, type SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import { STORE_LIMITS } from '../../../runtime/snapshots/store-limits.js';
import type { Connection } from '../hosts/store-server.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SimServer } from './sim-server.js';

export interface ServerClient extends StoreServer {
  readonly server: SimServer;
  /** Runs `work` on the server, with the delays and faults of the connection. */
  call<T>(name: string, work: () => T | Promise<T>): Promise<T>;
}

const isSame = (a: Uint8Array | undefined, b: Uint8Array | undefined): boolean =>
  Buffer.from(a ?? []).equals(b ?? new Uint8Array());

export function connect(life: SimProcess, server: SimServer, connection: Connection, isConnected: () => boolean) {
  const call: ServerClient['call'] = (name, work) => life.whileAlive(connection.call(name, async () => work()));
  const client: ServerClient = {
    server,
    call,
    store: life.scoped(storeOf(server, call, connection)),
    get isConnected() {
      return isConnected();
    },
    mark: (type) => call('mark', () => server.copyOf(type).mark),
    swapMark: (type, seen, next) => call('swapGuards', () => server.swapMark(type, seen, next)),
    requireBump: (types) => call('raise', () => server.requireBump(types)),
    swapRecord: (name, seen, next) =>
      call('swapGuards', () => isSame(server.records.get(name), seen) && !!server.records.set(name, next)),
  };
  return client;
}

function storeOf(server: SimServer, call: ServerClient['call'], connection: Connection): SnapshotStore {
  const each = async <T>(types: Iterable<string>, work: (type: string) => Promise<T>) =>
    new Map(await Promise.all([...types].map(async (type) => [type, await work(type)] as const)));
  const writable = (type: string): SnapshotStore => {
    if (!server.isWritable(type)) throw new GenerationBumpNeededError(type);
    return server.copyOf(type).store;
  };
  const unused = (): Promise<never> => Promise.reject(new Error('not used by the simulated hosts'));
  return {
    commit: (type, entries) => call('commitAll', () => server.commit(type, entries)),
    commitAll: (batches) =>
      call('commitAll', () => each(batches.keys(), (type) => server.commit(type, batches.get(type)!))).catch(
        (error: Error) => new Map([...batches.keys()].map((type) => [type, error])),
      ),
    owner: (type, slot) => call('owner', () => server.owner(type, slot)),
    claim: (...args) => call('claim', () => server.claim(...args)),
    release: (...args) => call('release', () => server.release(...args)),
    setGuards: (...args) => call('setGuards', () => writable(args[0]).setGuards(...args)),
    swapGuards: (...args) => call('swapGuards', () => writable(args[0]).swapGuards(...args)),
    guards: (type) => call('guards', () => server.copyOf(type).store.guards(type)),
    guard: (type, name) => call('guard', () => server.copyOf(type).store.guard(type, name)),
    newest: (types) => call('newest', () => each(types, (type) => server.newest(type))),
    load: (type, slots) => connection.pages(() => server.readable(type).load(type, slots)),
    get: (type, key) => call('get', () => server.copyOf(type).store.get(type, key)),
    readLog: (...args) => call('readLog', () => server.readable(args[0]).readLog(...args)),
    readPast: (...args) => call('readPast', () => server.readable(args[0]).readPast(...args)),
    asks: (...args) => call('asks', () => server.readable(args[0]).asks(...args)),
    generations: (type) => call('generations', () => server.copyOf(type).store.generations(type)),
    bumpGeneration: async (types, seen) =>
      void (await call('raise', () => each(types, (type) => server.bump(type, seen)))),
    getRecord: (name) => call('getRecord', () => server.records.get(name)),
    types: unused,
    putRecord: unused,
    putRecordIfAbsent: unused,
    close: async () => {},
  };
}

const fencesOf = ({ storeGeneration, generations, claims, guards }: DurableType) => ({
  storeGeneration,
  generations,
  claims,
  guards,
});

/** As in Redis, the copy only grows: it keeps changes that the source has lost since. */
export function copyBetween(from: ServerClient, to: ServerClient, { type, number }: Move): TypeCopy {
  const copy = async (merge: (source: DurableType, target: DurableType) => DurableType): Promise<void> => {
    const source = await from.call('readLog', () => from.server.readable(type).backup().get(type)!);
    await to.call('setGuards', () => {
      const { mark, store } = to.server.copyOf(type);
      if (mark.move !== number || mark.state !== 'incoming') throw new Error('the move has ended');
      const target = store.backup().get(type) ?? new DurableType(STORE_LIMITS);
      store.restore(new Map([[type, merge(source, target)]]), '');
    });
  };
  const copyData = (): Promise<void> =>
    copy((source, target) => (source.revision > target.revision ? Object.assign(source, fencesOf(target)) : target));
  return {
    async *copyObjects() {
      yield await copyData();
    },
    copyChanges: () => copyData().then(() => true),
    copyFences: () => copy((source, target) => Object.assign(target, fencesOf(source))),
  };
}

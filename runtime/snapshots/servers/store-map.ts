/** The record in the home server that lists a cluster's other store servers, and assigns types to them. */
import type { StoreType } from '../snapshot-store.js';
import { STORE_MAP_RECORD } from './route-when-needed.js';
import type { StoreServer } from './store-server.js';

/** The server that `--store` names. It holds the leases, the records and every type that was not moved. */
export const HOME = 'home';

export interface AddedServer {
  readonly name: string;
  /** Without credentials: each process uses those that it has for the home server. */
  readonly url: string;
  /** Identifies the server's data, so that an empty or unrelated server at the same address is refused. */
  readonly id: string;
  /** A PEM-encoded CA, if the home server's does not cover this one. */
  readonly ca?: string | undefined;
}

export interface Move {
  readonly number: number;
  readonly type: StoreType;
  readonly from: string;
  readonly to: string;
  /** `copying` changes once, to one of the others. That decides the move. */
  readonly phase: 'copying' | 'switched' | 'undone';
}

export interface StoreMap {
  /** Increases with every write, including the signs of life of a move. */
  readonly version: number;
  readonly servers: readonly AddedServer[];
  /** The types that are not on the home server. */
  readonly types: readonly (readonly [type: StoreType, server: string])[];
  readonly lastMove: number;
  /** The move in progress. There is at most one. */
  readonly move?: Move | undefined;
}

export const EMPTY_MAP: StoreMap = { version: 0, servers: [], types: [], lastMove: 0 };

const UPDATE_TRIES_MAX = 20;

export const serverOf = (map: StoreMap, type: StoreType): string =>
  map.types.find(([each]) => each === type)?.[1] ?? HOME;

export const assign = (map: StoreMap, type: StoreType, server: string): StoreMap => ({
  ...map,
  types: [...map.types.filter(([each]) => each !== type), ...(server === HOME ? [] : [[type, server] as const])],
});

const decode = (bytes: Uint8Array | undefined): StoreMap =>
  bytes ? (JSON.parse(Buffer.from(bytes).toString()) as StoreMap) : EMPTY_MAP;

export async function readMap(home: StoreServer): Promise<StoreMap> {
  return decode(await home.store.getRecord(STORE_MAP_RECORD));
}

/** Applies `change` by compare-and-swap, and resolves with the new map once it is durable. `change` may throw. */
export async function updateMap(home: StoreServer, change: (map: StoreMap) => StoreMap): Promise<StoreMap> {
  for (let tries = 0; tries < UPDATE_TRIES_MAX; tries++) {
    const seen = await home.store.getRecord(STORE_MAP_RECORD);
    const before = decode(seen);
    const next = { ...change(before), version: before.version + 1 };
    if (await home.swapRecord(STORE_MAP_RECORD, seen, Buffer.from(JSON.stringify(next)))) return next;
  }
  throw new Error('failed to update the list of store servers, because other commands keep changing it: try again');
}

/** One of several Redis servers of a cluster. */
import { RedisStore, type RedisStoreOptions } from '../redis-store.js';
import { RoutedStore } from '../servers/routed-store.js';
import type { AddedServer } from '../servers/store-map.js';
import type { CopyState, MoveMark, StoreServer } from '../servers/store-server.js';
import { type StoreType, StoreUnusableError } from '../snapshot-store.js';
import { REQUIRE_BUMP, SWAP_MARK, SWAP_RECORD } from './move-scripts.js';
import { clusterTag, typeTag } from './redis-keys.js';

export class RedisServer implements StoreServer {
  constructor(
    readonly store: RedisStore,
    readonly cluster: string,
  ) {}

  get isConnected(): boolean {
    return this.store.connected;
  }

  async mark(type: StoreType): Promise<MoveMark> {
    const meta = `${typeTag(this.cluster, type)}:meta`;
    const [move, state] = (await (await this.store.reader()).call('HMGET', meta, 'move', 'state')) as (string | null)[];
    return { move: Number(move ?? 0), state: (state ?? 'serving') as CopyState };
  }

  async swapMark(type: StoreType, seen: MoveMark, next: MoveMark): Promise<boolean> {
    const args = [seen.move, seen.state, next.move, next.state];
    return (await this.store.run(SWAP_MARK, typeTag(this.cluster, type), args)) === 1;
  }

  async requireBump(types: readonly StoreType[]): Promise<void> {
    await Promise.all(types.map((type) => this.store.run(REQUIRE_BUMP, typeTag(this.cluster, type), [])));
  }

  async swapRecord(name: string, seen: Uint8Array | undefined, next: Uint8Array): Promise<boolean> {
    const args = [name, Buffer.from(seen ?? []), Buffer.from(next)];
    return (await this.store.run(SWAP_RECORD, clusterTag(this.cluster), args)) === 1;
  }
}

/** Connects to an added server with the credentials and the durability of the home server. Throws StoreUnusableError. */
export async function openAddedServer(
  home: RedisStore,
  options: RedisStoreOptions,
  { url, id, ca }: AddedServer,
): Promise<RedisServer> {
  assertSameTransport(options.url, url);
  const tls = url.startsWith('rediss:') ? (ca ?? options.ca) : undefined;
  const added = { id, home: () => home.reader() };
  return new RedisServer(await RedisStore.open({ ...options, url, ca: tls, added }), options.cluster);
}

/** Throws StoreUnusableError if credentials that are protected by TLS would be sent without it. */
export function assertSameTransport(homeUrl: string, url: string): void {
  if (homeUrl.startsWith('rediss:') && !url.startsWith('rediss:'))
    throw new StoreUnusableError(`${url} does not use TLS, but the home server does: use a rediss:// address`);
}

/** Returns a store over all servers of the cluster. Closing it closes `home`. */
export function routeRedis(home: RedisStore, options: RedisStoreOptions): Promise<RoutedStore> {
  const connect = (server: AddedServer): Promise<RedisServer> => openAddedServer(home, options, server);
  return RoutedStore.open({ ...options, home: new RedisServer(home, options.cluster), connect });
}

/** An administrator's connections to all Redis servers of a cluster. */
import { silentLogger } from '../../runtime/process/logger.js';
import { RedisStore, type RedisStoreOptions } from '../../runtime/snapshots/redis-store.js';
import type { Durability } from '../../runtime/snapshots/redis/durability.js';
import { RedisLink } from '../../runtime/snapshots/redis/redis-link.js';
import { openAddedServer, RedisServer } from '../../runtime/snapshots/redis/redis-server.js';
import { HOME, readMap, type StoreMap } from '../../runtime/snapshots/servers/store-map.js';
import { hasFailoverManagers } from '../../schemas/fleet/machines.js';
import { processPorts } from '../../server/process/process-ports.js';
import { Progress } from '../../server/process/progress.js';
import { storeAccess, type StoreOptions } from './store-access.js';

/** The name under which commands appear in Redis' client list. */
export const COMMAND_INCARNATION = 'store-command';

export interface StoreSession {
  readonly home: RedisServer;
  readonly options: RedisStoreOptions;
  /** The map when the session began. */
  readonly map: StoreMap;
  /** Throws one line if the server could not be opened. */
  readonly server: (name: string) => RedisServer;
}

interface SessionOptions {
  readonly readOnly?: boolean;
  /** Stands in for the home server. The caller closes it. */
  readonly home?: RedisStore | undefined;
}

/** Opens every server that responds, and closes them after `work`. A session that only reads accepts any durability. */
export async function withStoreSession<T>(
  flags: StoreOptions,
  work: (session: StoreSession) => Promise<T>,
  { readOnly = false, home: given }: SessionOptions = {},
): Promise<T> {
  const options = await resolveOptions(flags, readOnly);
  const home = new RedisServer(given ?? (await RedisStore.open(options)), options.cluster);
  const opened = new Map<string, RedisServer | Error>([[HOME, home]]);
  const server = (name: string): RedisServer => {
    const found = opened.get(name) ?? new Error(`there is no store server ${name}: \`troupe store list\` shows them`);
    if (found instanceof Error) throw found;
    return found;
  };
  try {
    const map = await readMap(home);
    const open = map.servers.map(async (added) =>
      opened.set(added.name, await openAddedServer(home.store, options, added).catch((error: Error) => error)),
    );
    await Promise.all(open);
    return await work({ home, options, map, server });
  } finally {
    for (const each of opened.values()) if (!(each instanceof Error) && each.store !== given) await each.store.close();
  }
}

/** Writes are as durable as the home server demands of the hosts, and so every server must support that. */
async function resolveOptions(flags: StoreOptions, readOnly: boolean): Promise<RedisStoreOptions> {
  const access = { ...storeAccess(flags), ...processPorts(silentLogger, new Progress()) };
  if (readOnly) return { ...access, readOnly, durability: { level: 'memory' }, incarnation: COMMAND_INCARNATION };
  const link = await RedisLink.open({ ...access, scripts: [], name: 'troupe.store' });
  try {
    const setting = await link.call('CONFIG', 'GET', 'min-replicas-to-write').catch((error: Error) => {
      throw new Error(
        `failed to read the settings of ${link.where} (${error.message}): connect as its admin user, as in --store redis://troupe.admin@HOST`,
      );
    });
    const replicas = access.fleet ? Number(hasFailoverManagers(access.fleet)) : Number((setting as string[])[1]);
    const durability: Durability = replicas > 0 ? { level: 'replicated', replicas } : { level: 'fsync' };
    const options = { ...access, durability, incarnation: COMMAND_INCARNATION };
    await (await RedisStore.open({ ...options, readOnly: true })).close(); // A mistyped name must not create a cluster.
    return options;
  } finally {
    link.close();
  }
}

/** Checks that no acknowledged write is left behind when an added server gets another address. */
import { Redis } from 'ioredis';
import { BRIEF_CONNECTION, connectWithCause } from '../../runtime/snapshots/redis/brief-connection.js';
import { clusterTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { storeTlsOptions } from '../../runtime/snapshots/redis/redis-link.js';
import type { RedisStoreOptions } from '../../runtime/snapshots/redis/redis-open.js';
import { parseServerInfo } from '../../runtime/snapshots/redis/server-info.js';
import type { AddedServer } from '../../runtime/snapshots/servers/store-map.js';
import { compareCopies, positionCommand } from './data-position.js';
import type { DataPosition } from './view.js';

/** As long as hosts wait for a server. */
const ANSWER_MAX_MS = 5_000;
/** No connection was made. A server that accepts one and then hangs may resume with its clients. */
const UNREACHABLE = /ECONNREFUSED|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|connect ETIMEDOUT/;

export interface ServerCopy {
  readonly runId: string;
  readonly isPrimary: boolean;
  readonly position: DataPosition;
}

/** Throws one line if the change could lose writes. Returns a warning if the old address has no data to compare. */
export async function checkOldAddress(
  options: RedisStoreOptions,
  before: AddedServer,
  after: AddedServer,
): Promise<string | undefined> {
  const refusal = `cannot change the address of store server ${before.name}`;
  // The old copy is read first, because it may be replicating the new one.
  const old = await readCopy(options, before).catch(({ message }: Error) => {
    if (UNREACHABLE.test(message)) return undefined;
    throw new Error(`${refusal}: failed to check ${before.url} (${message}): repair or stop that server`);
  });
  if (!old)
    return `${before.url} is down or lacks the data, so the copies were not compared. Writes that were not replicated are lost`;
  const next = await readCopy(options, after);
  const risk = next ? findRisk(old, next) : 'has data that the new address lacks';
  if (risk === undefined) return undefined;
  throw new Error(
    `${refusal}: ${before.url} ${risk}. Let ${after.url} replicate it and catch up, stop the old server, promote the new one, and try again`,
  );
}

/** Returns why the old copy must not be left for the next one, or undefined if it may. */
export function findRisk(old: ServerCopy, next: ServerCopy): string | undefined {
  if (old.runId === next.runId) return undefined; // Two addresses of one process.
  if (old.isPrimary) return 'still accepts writes';
  const isNewer = compareCopies({ term: 0, position: old.position }, { term: 0, position: next.position }) > 0;
  return isNewer ? 'has newer data' : undefined;
}

/** Undefined if the address does not have the server's data. Unlike a RedisLink, it also reads a replica. */
async function readCopy(options: RedisStoreOptions, { url, id, ca }: AddedServer): Promise<ServerCopy | undefined> {
  const { username, password, cluster } = options;
  const redis = new Redis(url, {
    username,
    password,
    ...(url.startsWith('rediss:') && { tls: storeTlsOptions(url, ca ?? options.ca) }),
    connectTimeout: ANSWER_MAX_MS,
    commandTimeout: ANSWER_MAX_MS,
    ...BRIEF_CONNECTION,
  });
  try {
    await connectWithCause(redis);
    if ((await redis.hget(`${clusterTag(cluster)}:cluster`, 'birth')) !== id) return undefined;
    const { runId, role } = parseServerInfo(await redis.info());
    const position = JSON.parse((await redis.call(...positionCommand(cluster))) as string) as DataPosition;
    return { runId, isPrimary: role === 'master', position };
  } catch (error) {
    // If all addresses of a name fail, Node reports an AggregateError without a message.
    throw error instanceof AggregateError ? error.errors[0] : error;
  } finally {
    redis.disconnect();
  }
}

/** Parses a Redis server's INFO, and checks whether the server is suitable as the store. */
import { StoreUnusableError } from '../snapshot-store.js';
import type { Durability } from './durability.js';

export interface ServerInfo {
  /** Identifies the server process and its term as primary. It changes after a demotion and a new promotion. */
  readonly runId: string;
  readonly version: string;
  readonly role: string;
  /** Whether the server is part of a Redis Cluster, and so holds only some of the keys. */
  readonly isClustered: boolean;
  readonly loading: boolean;
  readonly policy: string;
  readonly usedBytes: number;
  /** The server's maxmemory, or 0 if it has no limit. */
  readonly maxBytes: number;
  readonly appendOnly: boolean;
  readonly isRewritingAof: boolean;
  /** The last snapshot or write to the append-only file has failed. Depending on its settings, the server rejects writes. */
  readonly hasDiskError: boolean;
  /**
   * Whether a promoted replica is rewriting its append-only file. If that is its first one, a crash would lose
   * everything.
   */
  readonly isAofPending: boolean;
  /** Present only where min-replicas-to-write is set. */
  readonly goodReplicas: number | undefined;
  readonly isValkey: boolean;
  /** Valkey starts its I/O threads only under load. */
  readonly hasActiveIoThreads: boolean;
}

export function parseServerInfo(info: string): ServerInfo {
  const fields = new Map(
    info.split('\r\n').flatMap((line): [string, string][] => {
      const colon = line.indexOf(':');
      return colon > 0 ? [[line.slice(0, colon), line.slice(colon + 1)]] : [];
    }),
  );
  const number = (name: string) => Number(fields.get(name) ?? 0);
  const before = fields.get('master_replid2') ?? '';
  const promoted = /[1-9a-f]/.test(before) ? `-${before.slice(0, 8)}` : '';
  const goodReplicas = fields.get('min_slaves_good_slaves');
  const isRewritingAof = fields.get('aof_rewrite_in_progress') === '1' || fields.get('aof_rewrite_scheduled') === '1';
  return {
    runId: (fields.get('run_id') ?? '') + promoted,
    version: fields.get('redis_version') ?? '0',
    role: fields.get('role') ?? '',
    isClustered: fields.get('cluster_enabled') === '1',
    loading: fields.get('loading') === '1',
    policy: fields.get('maxmemory_policy') ?? '',
    usedBytes: number('used_memory'),
    maxBytes: number('maxmemory'),
    appendOnly: fields.get('aof_enabled') === '1',
    isRewritingAof,
    hasDiskError: ['rdb_last_bgsave_status', 'aof_last_write_status'].some((name) => fields.get(name) === 'err'),
    isAofPending: promoted !== '' && isRewritingAof,
    goodReplicas: goodReplicas === undefined ? undefined : Number(goodReplicas),
    isValkey: fields.has('valkey_version'),
    hasActiveIoThreads: number('io_threads_active') > 0,
  };
}

/**
 * Returns why the server is not a usable primary, or undefined if it is. Checked on every connection, including after a
 * failover.
 */
export function checkPrimary({ role, loading, version, isClustered }: ServerInfo): string | undefined {
  if (Number.parseInt(version, 10) < 7) return `it runs Redis ${version}, but version 7 or newer is required`;
  if (isClustered)
    return 'it runs in Cluster mode, which spreads keys over servers: use a single primary with `cluster-enabled no`';
  if (loading) return 'it is still loading its data';
  if (role !== 'master')
    return 'it is a read-only replica: specify the primary, or promote this replica, but stop the primary first';
  return undefined;
}

/**
 * An additional check for a server that is seen for the first time. Later rewrites are harmless, because the previous
 * append-only file stays valid until they finish.
 */
export const checkInitialAof = ({ isAofPending }: ServerInfo): string | undefined =>
  isAofPending
    ? 'it was promoted and is still writing its append-only file: check its log if this persists'
    : undefined;

/** Settings by name. The value is undefined if this user may not read it; hosts have no permission for CONFIG. */
export type ServerSettings = ReadonlyMap<string, string | undefined>;

export const SETTINGS = ['appendfsync', 'no-appendfsync-on-rewrite', 'min-replicas-to-write'] as const;

/**
 * A pseudo-setting that holds the result of `ACL DRYRUN` for a write by the user `default`. Redis replays its
 * append-only file as that user (redis/redis#14541, valkey-io/valkey#3983).
 */
export const AOF_REPLAY_CHECK = 'the permissions of the user default';

/**
 * Throws a one-line StoreUnusableError if the server's settings are unsafe. Returns the settings that could not be
 * read.
 */
export function checkServer(
  where: string,
  info: ServerInfo,
  settings: ServerSettings,
  durability: Durability,
): string[] {
  const refuse = (reason: string): never => {
    throw new StoreUnusableError(`cannot use ${where} as the store: ${reason}`);
  };
  const unsafe = findUnsafeSetting(info, settings, durability);
  if (unsafe !== undefined) refuse(unsafe);
  if (durability.level === 'memory') return [];
  const needed = [
    AOF_REPLAY_CHECK,
    'appendfsync',
    ...(durability.level === 'fsync' ? ['no-appendfsync-on-rewrite'] : []),
  ];
  const unreadable = needed.filter((name) => settings.get(name) === undefined);
  if (durability.level === 'replicated') checkReplicas(info, settings, durability.replicas, unreadable, refuse);
  return unreadable;
}

/**
 * Returns the cause and fix of a setting that could lose acknowledged writes. `min-replicas-to-write` is not one of
 * them: every write waits for its replicas anyway, and a failover turns the setting off for a moment.
 */
export function findUnsafeSetting(
  info: ServerInfo,
  settings: ServerSettings,
  { level }: Durability,
): string | undefined {
  const { policy } = info;
  if (policy !== 'noeviction')
    return `its maxmemory-policy ${policy} may evict objects silently: set \`maxmemory-policy noeviction\``;
  const replay = settings.get(AOF_REPLAY_CHECK);
  if (info.appendOnly && replay !== undefined && replay !== 'OK')
    return 'its `default` user may not write, so its next start would discard the contents of its append-only file: run `ACL SETUSER default off allkeys allchannels +@all`, then `ACL SAVE`';
  if (level === 'memory') return undefined;
  if (!info.appendOnly)
    return `durability ${level} requires the append-only file: set \`appendonly yes\`, or use durability memory`;
  return level === 'fsync' ? findUnsafeFsync(settings) : undefined;
}

function findUnsafeFsync(settings: ServerSettings): string | undefined {
  const fsync = settings.get('appendfsync');
  if (fsync !== undefined && fsync !== 'always')
    return `durability fsync requires \`appendfsync always\`, but it is ${fsync}: change it, or use another durability level`;
  const pauses = settings.get('no-appendfsync-on-rewrite');
  if (pauses !== undefined && pauses !== 'no')
    return 'it does not flush acknowledged writes while it rewrites its append-only file: set `no-appendfsync-on-rewrite no`';
  return undefined;
}

function checkReplicas(
  info: ServerInfo,
  settings: ServerSettings,
  replicas: number,
  unreadable: string[],
  refuse: (reason: string) => never,
): void {
  const min = settings.get('min-replicas-to-write');
  const wanted = `set \`min-replicas-to-write ${replicas}\``;
  if (info.goodReplicas === undefined) refuse(`durability replicated requires min-replicas-to-write: ${wanted}`);
  if (min === undefined) unreadable.push('min-replicas-to-write');
  else if (Number(min) < replicas) {
    refuse(`its min-replicas-to-write is ${min}, fewer than the ${replicas} configured replicas: ${wanted}`);
  }
}

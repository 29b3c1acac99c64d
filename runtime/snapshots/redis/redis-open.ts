/** Opens a Redis server as a cluster's store, or fails with a one-line reason why it is unsuitable. */
import { release } from '../../../schemas/release.js';
import type { Clock } from '../../process/clock.js';
import type { Followed } from '../../process/followed-file.js';
import type { Logger } from '../../process/logger.js';
import type { Random } from '../../process/random.js';
import { slotsOf } from '../slots.js';
import { StoreUnavailableError, StoreUnusableError, UnknownOutcomeError } from '../snapshot-store.js';
import type { StoreLimits } from '../store-limits.js';
import { warnOfIoThreads } from './io-threads.js';
import {
  type ClusterRecord,
  findClusterMismatch,
  readOrCreateClusterRecord,
  CREATE_CLUSTER,
  type SlotsOfTypes,
} from './cluster-record.js';
import { COMMIT, COMMIT_ABOVE_LIMIT, TRIM } from './commit-script.js';
import { connectionName } from './connection-names.js';
import type { Durability } from './durability.js';
import { BEGIN_INDEX, COUNT_INDEX, FILL_INDEX, READ_INDEX } from './index-scripts.js';
import { CLAIM, BUMP_GENERATION, RELEASE, SET_GUARDS, SWAP_GUARDS } from './ownership-scripts.js';
import { PAGE, READ_ASKS, READ_LOG, READ_OBJECTS, READ_PAST } from './read-scripts.js';
import { ADD_TYPE, PUT_RECORD_IF_ABSENT, PUT_RECORD } from './record-scripts.js';
import { clusterTag } from './redis-keys.js';
import { type RedisAccess, RedisLink } from './redis-link.js';
import { checkServer, AOF_REPLAY_CHECK, SETTINGS, type ServerSettings } from './server-info.js';
import type { StoreRoute } from './store-route.js';

export interface RedisStoreOptions extends RedisAccess {
  /** The cluster's name, a DNS label. It separates clusters that share a server. */
  readonly cluster: string;
  /** This process's incarnation, which becomes part of the connection names. */
  readonly incarnation: string;
  readonly durability: Durability;
  /** Replaces the hosts and the port of `url`, except for an added server, and may raise the number of replicas. */
  readonly route?: Followed<StoreRoute> | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** If true, never writes or creates the cluster, and needs no write permission. Gateways set it. */
  readonly readOnly?: boolean;
  /** The slot counts. They are recorded when the cluster is created, and all processes must use the same. */
  readonly slots?: SlotsOfTypes;
  /** Set for a server that `troupe store add` added: its id, and the connection to the home server. */
  readonly added?: { readonly id: string; readonly home: () => Promise<RedisLink> };
  readonly limits?: Partial<StoreLimits>;
  /** If a reply takes longer than this, the connection is considered lost. The default is 5 seconds. */
  readonly answerMaxMs?: number;
  readonly connectMaxMs?: number;
}

export interface OpenedRedis {
  /** Absent in a read-only store. */
  readonly writes: RedisLink | undefined;
  /** A separate connection, so that commits do not wait behind large reads, nor reads behind replication. */
  readonly reads: RedisLink;
  readonly record: ClusterRecord;
  readonly settings: ServerSettings;
}

const READ_SCRIPTS = [PAGE, READ_ASKS, READ_LOG, READ_PAST, READ_OBJECTS, READ_INDEX, COUNT_INDEX];
const WRITE_SCRIPTS = [
  COMMIT,
  COMMIT_ABOVE_LIMIT,
  TRIM,
  CLAIM,
  RELEASE,
  SET_GUARDS,
  SWAP_GUARDS,
  BUMP_GENERATION,
  ADD_TYPE,
  PUT_RECORD_IF_ABSENT,
  PUT_RECORD,
  CREATE_CLUSTER,
  BEGIN_INDEX,
  FILL_INDEX,
];

/** The slot counts of ../slots.ts, in the form that the cluster records. */
const SLOTS: SlotsOfTypes = Object.fromEntries(
  ['*', 'pods', 'events', 'leases.coordination.k8s.io'].map((type) => [type, slotsOf(type)]),
);

/** Throws StoreUnusableError. */
export async function openRedis(options: RedisStoreOptions): Promise<OpenedRedis> {
  const { cluster, readOnly = false, logger, durability } = options;
  if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(cluster)) {
    throw new StoreUnusableError(
      `${JSON.stringify(cluster)} is not a valid cluster name: use lowercase letters, digits and dashes`,
    );
  }
  const links: RedisLink[] = [];
  const open = async (scripts: typeof READ_SCRIPTS, name: 'reads' | 'writes') => {
    const link = await RedisLink.open({
      ...options,
      route: options.added ? undefined : options.route,
      scripts,
      name: connectionName(cluster, name, options.incarnation, release),
    });
    links.push(link);
    return link;
  };
  try {
    const reads = await open(READ_SCRIPTS, 'reads');
    const info = await reads.probe();
    const settings = await readSettings(reads, cluster, [AOF_REPLAY_CHECK, ...SETTINGS]);
    const unreadable = checkServer(reads.where, info, settings, durability);
    if (unreadable.length > 0) {
      logger.warn(
        { server: reads.where, settings: unreadable },
        'the Redis user cannot read these settings; verify them manually',
      );
    }
    const warning = await warnOfIoThreads(reads);
    if (warning !== undefined) logger.warn({}, warning);
    const writes = readOnly ? undefined : await open(WRITE_SCRIPTS, 'writes');
    if (options.added) {
      const mismatch = await findClusterMismatch(reads, cluster, options.added.id);
      if (mismatch !== undefined) throw new StoreUnavailableError(mismatch);
      return { reads, writes, settings, record: { originRunId: options.added.id } };
    }
    const record = await readOrCreateClusterRecord(writes ?? reads, cluster, options.slots ?? SLOTS, !readOnly);
    return { reads, writes, settings, record };
  } catch (error) {
    for (const link of links) link.close();
    throw error instanceof StoreUnusableError ? error : toUnusableError(error as Error);
  }
}

/** Reads the server's settings. Hosts need not have permission for CONFIG, so a denied setting is left undefined. */
export async function readSettings(
  link: RedisLink,
  cluster: string,
  names: readonly string[],
): Promise<ServerSettings> {
  const query = async (name: string, command: string, ...args: readonly string[]) => {
    const answer = await link.call(command, ...args).catch(() => undefined);
    return [name, (Array.isArray(answer) ? answer[1] : answer) as string | undefined] as const;
  };
  const answers = names.map((name) =>
    name === AOF_REPLAY_CHECK
      ? query(name, 'ACL', 'DRYRUN', 'default', 'HSET', `${clusterTag(cluster)}:cluster`, 'field', 'value')
      : query(name, 'CONFIG', 'GET', name),
  );
  return new Map(await Promise.all(answers));
}

/** Opening is idempotent, so an unknown outcome counts as retryable too. */
const toUnusableError = (error: Error) =>
  new StoreUnusableError(
    `failed to open the store: ${error.message}`,
    error instanceof StoreUnavailableError || error instanceof UnknownOutcomeError,
  );

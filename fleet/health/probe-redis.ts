/** Tests a node's Redis, and its failover manager by the manager's connection to it. */
import { Pending, waitFor } from '../../client/wait-for.js';
import { clusterTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { STORE_MAP_RECORD } from '../../runtime/snapshots/servers/route-when-needed.js';
import { EMPTY_MAP, type StoreMap } from '../../runtime/snapshots/servers/store-map.js';
import { type Fleet, hasFailoverManagers } from '../../schemas/fleet/machines.js';
import type { PartHealth, Replication } from '../../schemas/fleet/member-health.js';
import { MARK_KEY, parseRedisState } from '../failover/redis-state.js';
import { catchingUp, failing, type ProbeTarget, silent, unchecked, WORKING } from './probe.js';
import { acknowledgingReplicas, infoField, type RedisCall, withRedis } from './redis-session.js';

/** The primary pings its replicas every second. */
const PRIMARY_SILENCE_MAX_S = 3;
const MANAGER_POLL_MS = 150;

export interface RedisReport {
  readonly part: PartHealth;
  readonly replication?: Replication;
  readonly storeMap?: StoreMap;
}

const serverOf = ({ address, fleet }: ProbeTarget) => ({ hostname: address, port: fleet.ports.redis });

/** Never rejects. */
export function probeRedis(target: ProbeTarget): Promise<RedisReport> {
  return withRedis(target, serverOf(target), (call) => readReport(call, target.fleet)).catch((error: Error) => ({
    part: error.name === 'ReplyError' ? refusing(error) : silent(error),
  }));
}

const refusing = ({ message }: Error): PartHealth =>
  message.startsWith('LOADING') ? catchingUp('is loading its data') : failing(`refuses commands (${message})`);

async function readReport(call: RedisCall, fleet: Fleet): Promise<RedisReport> {
  const [info, mark, map] = await Promise.all([
    call('INFO', 'replication', 'persistence'),
    call('GET', MARK_KEY),
    call('HGET', `${clusterTag(fleet.cluster)}:records`, STORE_MAP_RECORD),
  ]);
  const report = assessRedis(info ?? '', mark, fleet);
  // A copy that is not current may lack servers that were added since.
  return report.part.isWorking ? { ...report, storeMap: map ? (JSON.parse(map) as StoreMap) : EMPTY_MAP } : report;
}

/** Pure. */
export function assessRedis(info: string, markText: string | null, fleet: Fleet): RedisReport {
  const { controlMachines, machine, ports } = fleet;
  const endpoints = new Map(controlMachines.map(({ name, address }) => [name, { host: address, port: ports.redis }]));
  const { role, follows, mark, offset, isOnDisk } = parseRedisState(info, markText, endpoints);
  const acknowledging = acknowledgingReplicas(info);
  const replication: Replication = {
    primary: role === 'master' ? machine : follows,
    term: mark?.term,
    replicas: controlMachines.filter(({ address }) => acknowledging.includes(address)).map(({ name }) => name),
  };
  const canVote = offset !== undefined || !hasFailoverManagers(fleet);
  const ofReplica = role === 'master' ? undefined : findReplicaFault(info, follows, isOnDisk, canVote);
  return { part: findDiskFault(info) ?? ofReplica ?? WORKING, replication };
}

function findDiskFault(info: string): PartHealth | undefined {
  if (infoField(info, 'aof_enabled') !== '1' && infoField(info, 'master_sync_in_progress') !== '1')
    return failing('keeps no append-only file');
  const statuses = ['aof_last_write_status', 'aof_last_bgrewrite_status'].map((name) => infoField(info, name));
  return statuses.includes('err') ? failing('cannot write its append-only file') : undefined;
}

function findReplicaFault(
  info: string,
  primary: string | undefined,
  isOnDisk: boolean,
  canVote: boolean,
): PartHealth | undefined {
  if (primary === undefined) return failing('has no primary');
  if (infoField(info, 'master_sync_in_progress') === '1') return catchingUp(`is copying the data of ${primary}`);
  const isSilent = Number(infoField(info, 'master_last_io_seconds_ago')) > PRIMARY_SILENCE_MAX_S;
  if (infoField(info, 'master_link_status') !== 'up' || isSilent)
    return failing(`is not connected to the primary on ${primary}`);
  if (!isOnDisk) return catchingUp('is writing its copy to disk');
  return canVote ? undefined : catchingUp(`has not caught up with ${primary}`);
}

/**
 * Each iteration of a failover manager queries Redis, in every release. The probe waits for a query that is later than
 * its own start, which Redis shows in whole seconds. Never rejects.
 */
export async function probeFailoverManager(target: ProbeTarget): Promise<PartHealth> {
  let hasAnswered = false;
  const waitForQuery = async (call: RedisCall, signal: AbortSignal): Promise<PartHealth> => {
    const clients = await call('CLIENT', 'LIST', 'TYPE', 'normal');
    const first = clients?.split('\n').find((line) => line.includes(' name=troupe-keeper '));
    if (first === undefined) return silent(new Error('it is not connected to Redis'));
    hasAnswered = true;
    const id = String(clientField(first, 'id'));
    return waitFor({ deadlineMs: Infinity, intervalMs: MANAGER_POLL_MS, clock: target.clock, signal }, async () => {
      const now = await call('CLIENT', 'LIST', 'ID', id);
      if (!now) return silent(new Error('it has closed its connection to Redis'));
      return clientField(now, 'age') - clientField(now, 'idle') > clientField(first, 'age') ? WORKING : new Pending();
    });
  };
  return withRedis(target, serverOf(target), waitForQuery).catch(() =>
    hasAnswered ? silent(new Error('it has stopped querying Redis')) : unchecked('Redis'),
  );
}

function clientField(line: string, name: string): number {
  const pair = line.split(' ').find((field) => field.startsWith(`${name}=`));
  return Number(pair?.slice(name.length + 1));
}

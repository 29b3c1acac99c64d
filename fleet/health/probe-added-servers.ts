/** Tests the Redis servers of `troupe store add`, and finds the addresses on which they depend. */
import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import { endpointOf } from '../../bus/dial/proxy.js';
import type { AddedServer, StoreMap } from '../../runtime/snapshots/servers/store-map.js';
import { hasFailoverManagers } from '../../schemas/fleet/machines.js';
import type { AddedServerHealth, PartHealth } from '../../schemas/fleet/member-health.js';
import { failing, type ProbeTarget, silent, withDeadline, WORKING } from './probe.js';
import { acknowledgingReplicas, infoField, withRedis } from './redis-session.js';

const REDIS_PORT = 6379;

/** Never rejects. */
export const probeAddedServers = (target: ProbeTarget, map: StoreMap): Promise<AddedServerHealth[]> =>
  Promise.all(map.servers.map((server) => probeAddedServer(target, server, map)));

async function probeAddedServer(target: ProbeTarget, server: AddedServer, map: StoreMap): Promise<AddedServerHealth> {
  const { name, ca } = server;
  const url = new URL(server.url);
  const { hostname } = endpointOf(url);
  const [resolved, info] = await Promise.all([
    withDeadline(target.clock, () => lookup(hostname, { all: true })).catch(() => []),
    withRedis(target, { hostname, port: Number(url.port || REDIS_PORT), ca }, (call) => call('INFO')).then(
      (text) => text ?? '',
      (error: Error) => error,
    ),
  ]);
  // Hosts ask the same durability of an added server as of the home server.
  const needsReplica = hasFailoverManagers(target.fleet);
  const own = resolved.map(({ address }) => address);
  const replicas = typeof info === 'string' && needsReplica ? [...new Set(acknowledgingReplicas(info))] : [];
  const addresses = [...own, ...(replicas.length === 1 && !isLoopback(replicas[0]!) ? replicas : [])];
  return {
    ...(typeof info === 'string' ? assessAddedServer(info, needsReplica) : silent(info)),
    name,
    holdsData: map.types.some(([, holder]) => holder === name),
    addresses,
    isLocal: addresses.some((address) => addressesOf(target).includes(address)),
  };
}

const isLoopback = (address: string): boolean => address === '::1' || address.startsWith('127.');

/** For another machine, returns only its address in the fleet file. */
function addressesOf({ address }: ProbeTarget): readonly string[] {
  const local = Object.values(networkInterfaces()).flatMap((list = []) => list.map((entry) => entry.address));
  return local.includes(address) ? local : [address];
}

function assessAddedServer(info: string, needsReplica: boolean): PartHealth {
  if (infoField(info, 'loading') === '1') return failing('is loading its data');
  if (infoField(info, 'role') !== 'master') return failing('is a read-only replica');
  if (infoField(info, 'aof_last_write_status') === 'err') return failing('cannot write its append-only file');
  if (needsReplica && acknowledgingReplicas(info).length === 0) return failing('has no replica to confirm writes');
  return WORKING;
}

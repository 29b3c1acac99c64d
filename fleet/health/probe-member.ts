/** Runs all probes that apply to one control-plane node. */
import { hasFailoverManagers, hostProcesses, servesApi } from '../../schemas/fleet/machines.js';
import type { MemberHealth, PartHealth } from '../../schemas/fleet/member-health.js';
import { probeAddedServers } from './probe-added-servers.js';
import { probeEtcd } from './probe-etcd.js';
import { probeNats } from './probe-nats.js';
import { probeGateway, probeHost } from './probe-processes.js';
import { probeFailoverManager, probeRedis } from './probe-redis.js';
import type { ProbeTarget } from './probe.js';

/** Takes at most twice the deadline of a probe. Never rejects. */
export async function probeMember(target: ProbeTarget): Promise<Omit<MemberHealth, 'timeMs' | 'freeDiskBytes'>> {
  const { fleet } = target;
  const isVoter = !fleet.nonVoting;
  const hasFailover = isVoter && hasFailoverManagers(fleet);
  const store = isVoter ? probeRedis(target) : undefined;
  const [redis, addedServers, nats, etcd, keeper, gateway, hosts] = await Promise.all([
    store,
    store?.then(({ storeMap }) => storeMap && probeAddedServers(target, storeMap)),
    isVoter ? probeNats(target) : undefined,
    hasFailover ? probeEtcd(target) : undefined,
    hasFailover ? probeFailoverManager(target) : undefined,
    servesApi(fleet) ? probeGateway(target) : undefined,
    Promise.all(hostProcesses(fleet).map(async (name) => [name, await probeHost(target, name)] as const)),
  ]);
  const parts: Record<string, PartHealth> = {
    ...(redis && { redis: redis.part }),
    ...(nats && { nats: nats.part }),
    ...(etcd && { voter: etcd.part }),
    ...(keeper && { keeper }),
    ...Object.fromEntries(hosts),
    ...(gateway && { gateway }),
  };
  return {
    machine: fleet.machine,
    parts,
    replication: redis?.replication,
    agreement: etcd?.agreement,
    routes: nats?.routes ?? [],
    addedServers,
  };
}

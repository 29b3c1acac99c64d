/** The Redis and etcd configuration that the failover manager depends on. */
import { type Fleet, type FleetPorts, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { NOWHERE } from './nowhere.js';

/** The Redis settings that failover requires, apart from port, directory and users. */
export const redisSettings: Readonly<Record<string, string>> = {
  // Redis never starts as a primary: only the failover manager knows whether its data is current.
  replicaof: `${NOWHERE.host} ${NOWHERE.port}`,
  appendonly: 'yes',
  // On replicas too, so that every acknowledged write is on disk.
  appendfsync: 'always',
  'no-appendfsync-on-rewrite': 'no',
  'aof-use-rdb-preamble': 'yes',
  save: '""',
  'maxmemory-policy': 'noeviction',
  'min-replicas-max-lag': '2',
  'repl-ping-replica-period': '1',
  'repl-timeout': '10',
  'repl-diskless-sync-delay': '0',
  // How much can be written while a node is down before it needs a full resync.
  'repl-backlog-size': '64mb',
  'repl-backlog-ttl': '0',
};

/** etcd holds about a kilobyte that changes several times a second. Old revisions are compacted after a few minutes. */
const ETCD_SETTINGS = {
  'heartbeat-interval': 100,
  'election-timeout': 700,
  // Otherwise a member that returns from a partition forces an election, which blocks decisions for a second: long
  // enough for the virtual IP leases to expire.
  'pre-vote': true,
  'auto-compaction-mode': 'revision',
  'auto-compaction-retention': '1000',
  'snapshot-count': 10_000,
  // Failover managers use the JSON gateway. It is on by default, except when etcd reads a configuration file.
  'enable-grpc-gateway': true,
  logger: 'zap',
  'log-level': 'warn',
} as const;

export interface EtcdFiles {
  readonly data: string;
  /** This machine's certificates. Without them, traffic is unencrypted, which is only for tests. */
  readonly tls?: { readonly ca: string; readonly certificate: string; readonly key: string };
}

/** The peer URL. etcd listens for clients on the `keeper` port and for peers on the next one. */
export const etcdPeerUrl = (address: string, { keeper }: FleetPorts, usesTls = true): string =>
  `${usesTls ? 'https' : 'http'}://${address}:${keeper + 1}`;

/** This machine's etcd configuration file. The member list applies only at the first start. */
export function etcdConfig(fleet: Fleet, { data, tls }: EtcdFiles): string {
  const { controlMachines, clusterId, ports } = fleet;
  const { name, address } = localControlPlaneNode(fleet)!;
  const peer = (host: string) => etcdPeerUrl(host, ports, tls !== undefined);
  const clients = `${tls ? 'https' : 'http'}://${address}:${ports.keeper}`;
  const security = tls && {
    'client-cert-auth': true,
    'trusted-ca-file': tls.ca,
    'cert-file': tls.certificate,
    'key-file': tls.key,
  };
  const settings = {
    name,
    'data-dir': data,
    'listen-client-urls': clients,
    'advertise-client-urls': clients,
    'listen-peer-urls': peer(address),
    'initial-advertise-peer-urls': peer(address),
    'initial-cluster': controlMachines.map((member) => `${member.name}=${peer(member.address)}`).join(','),
    'initial-cluster-state': fleet.joinsVoters ? 'existing' : 'new',
    'initial-cluster-token': clusterId,
    ...ETCD_SETTINGS,
    ...(security && { 'client-transport-security': security, 'peer-transport-security': security }),
  };
  return `${JSON.stringify(settings, undefined, 2)}\n`;
}

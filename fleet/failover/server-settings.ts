/** How the servers that a keeper leads are started: Redis' settings as in redis.conf, and the configuration of the voter, etcd. */
import { type Fleet, type FleetPorts, ownControl } from '../../schemas/fleet/machines.js';
import { NOWHERE } from './nowhere.js';

/** What a keeper needs of Redis, besides a port, a folder and users. */
export const redisSettings: Readonly<Record<string, string>> = {
  // It never starts as a master: only the keeper knows whether its data is still the truth.
  replicaof: `${NOWHERE.host} ${NOWHERE.port}`,
  appendonly: 'yes',
  // Also where it copies: what it confirms is on its disk.
  appendfsync: 'always',
  'no-appendfsync-on-rewrite': 'no',
  'aof-use-rdb-preamble': 'yes',
  save: '""',
  'maxmemory-policy': 'noeviction',
  'min-replicas-max-lag': '2',
  'repl-ping-replica-period': '1',
  'repl-timeout': '10',
  'repl-diskless-sync-delay': '0',
  // So much may be written while a machine is away before it has to copy everything.
  'repl-backlog-size': '64mb',
  'repl-backlog-ttl': '0',
};

/** The voter holds a kilobyte, which changes some times a second: older versions of it go after minutes. */
const VOTER_SETTINGS = {
  'heartbeat-interval': 100,
  'election-timeout': 700,
  // Else a machine that was cut off comes back with a vote of its own, and nothing is decided for a second: long enough for addresses to end.
  'pre-vote': true,
  'auto-compaction-mode': 'revision',
  'auto-compaction-retention': '1000',
  'snapshot-count': 10_000,
  // Keepers speak JSON. It is on by default, but not where there is a file.
  'enable-grpc-gateway': true,
  logger: 'zap',
  'log-level': 'warn',
} as const;

export interface VoterFiles {
  readonly data: string;
  /** This machine's certificates; without them nothing is secret, which is for tests. */
  readonly tls?: { readonly ca: string; readonly certificate: string; readonly key: string };
}

/** The voter listens on the keepers' port, and for its own kind on the next one. */
export const voterUrl = (address: string, { keeper }: FleetPorts, isSecret = true): string =>
  `${isSecret ? 'https' : 'http'}://${address}:${keeper + 1}`;

/** What etcd on this machine reads from a file. What it says of the other voters counts at the first start alone. */
export function voterConfig(fleet: Fleet, { data, tls }: VoterFiles): string {
  const { controlMachines, clusterId, ports } = fleet;
  const { name, address } = ownControl(fleet)!;
  const peer = (one: string) => voterUrl(one, ports, tls !== undefined);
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
    'initial-cluster': controlMachines.map((one) => `${one.name}=${peer(one.address)}`).join(','),
    'initial-cluster-state': fleet.joinsVoters ? 'existing' : 'new',
    'initial-cluster-token': clusterId,
    ...VOTER_SETTINGS,
    ...(security && { 'client-transport-security': security, 'peer-transport-security': security }),
  };
  return `${JSON.stringify(settings, undefined, 2)}\n`;
}

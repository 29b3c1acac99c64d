/** What runs on a machine of the fleet, in the order in which it is started. */
import { totalmem } from 'node:os';
import path from 'node:path';
import type { MachineRecord, MachineRole } from '../../schemas/fleet/machine-record.js';
import { type Fleet, hasKeepers, ownControl, servesApi, storeHost } from '../../schemas/fleet/machines.js';
import { programOnPath } from '../docker-engine.js';
import { readFileSync } from 'node:fs';
import { redisSettings, voterConfig } from '../keeper/server-settings.js';
import { auditFiles, type FleetFolder } from './fleet-folder.js';
import { keyFilesOf } from './own-keys.js';
import { hostIn, natsConfig, redisConfig, redisUsers, tlsFiles } from './server-files.js';
import type { Program } from './supervisor.js';

/** Users that `init` and `join` make on control machines, so that no program reads another one's secrets. */
export const programUsers = {
  redis: 'troupe-redis',
  nats: 'troupe-nats',
  host: 'troupe-host',
  gateway: 'troupe-gateway',
  voter: 'troupe-voter',
} as const;

/** Redis may use a quarter of the machine. */
const memoryShare = 4;

/** Throws where a file of the machine is missing. */
export function programsOf(
  folder: FleetFolder,
  fleet: Fleet,
  machines: readonly MachineRecord[],
  runtime: string | undefined,
): Program[] {
  const agent = troupeProgram(folder, fleet, 'agent', [...(runtime ? ['--runtime', runtime] : []), '--yes']);
  if (!ownControl(fleet)) return [agent];
  const names = fleet.apiAddress ? ['--apiserver-cert-extra-sans', fleet.apiAddress.address] : [];
  const mode = fleet.authorizationMode ? ['--authorization-mode', fleet.authorizationMode] : [];
  const api = ['--api', `0.0.0.0:${fleet.ports.api}`, ...names, ...mode];
  const years = fleet.certificateYears ? ['--certificate-years', String(fleet.certificateYears)] : [];
  const durability = hasKeepers(fleet) ? ['--durability', 'replicated', '--replicas', '1'] : [];
  return [
    redisProgram(folder, fleet, machines),
    natsProgram(folder, fleet, machines),
    ...(hasKeepers(fleet) ? [voterProgram(folder, fleet), keeperProgram(folder, fleet)] : []),
    troupeProgram(folder, fleet, 'host', [...durability, ...years]),
    ...(servesApi(fleet) ? [troupeProgram(folder, fleet, 'gateway', [...api, ...years])] : []),
    agent,
  ];
}

function natsProgram(folder: FleetFolder, fleet: Fleet, machines: readonly MachineRecord[]): Program {
  const own = path.join(fleet.data, 'nats');
  return {
    name: 'nats',
    command: programOnPath('nats-server') ?? 'nats-server',
    args: ['--config', path.join(own, 'nats.conf')],
    user: programUsers.nats,
    files: { ...certificateFiles(folder), 'nats.conf': natsConfig(fleet, machines, own) },
    reload: 'SIGHUP',
    stopSignal: 'SIGUSR2', // Clients are sent to other servers one by one.
  };
}

function redisProgram(folder: FleetFolder, fleet: Fleet, machines: readonly MachineRecord[]): Program {
  const own = path.join(fleet.data, 'redis');
  const passwords = { admin: folder.secret('redisAdmin'), replica: folder.secret('redisReplica') };
  const place = { folder: own, data: own, memoryBytes: Math.floor(totalmem() / memoryShare) };
  const ask = `redis-cli --no-auth-warning --user troupe.admin --tls --cacert ${own}/${tlsFiles.ca} -p ${fleet.ports.redis}`;
  // A server that has lived without keepers takes their settings while it runs.
  const changes = Object.entries(redisSettings).filter(([name]) => /^(repl|min)-/.test(name));
  const sets = [['tls-cert-file', `${own}/${tlsFiles.certificate}`], ...changes];
  const again = ['ACL LOAD', ...sets.map(([name, value]) => `CONFIG SET ${name} ${value}`)].join('\\n');
  return {
    name: 'redis',
    command: programOnPath('redis-server') ?? 'redis-server',
    args: [path.join(own, 'redis.conf')],
    user: programUsers.redis,
    files: {
      ...certificateFiles(folder),
      'redis.conf': redisConfig(fleet, place, passwords),
      'users.acl': redisUsers(fleet, machines, passwords),
    },
    reload: ['sh', '-c', `printf '${again}\\n' | REDISCLI_AUTH=$(cat '${folder.path('redisAdmin')}') ${ask}`],
  };
}

function voterProgram(folder: FleetFolder, fleet: Fleet): Program {
  const own = path.join(fleet.data, 'voter');
  const tls = {
    ca: path.join(own, tlsFiles.ca),
    certificate: path.join(own, tlsFiles.certificate),
    key: path.join(own, tlsFiles.key),
  };
  return {
    name: 'voter',
    command: programOnPath('etcd') ?? 'etcd',
    args: ['--config-file', path.join(own, 'voter.json')],
    user: programUsers.voter,
    files: {
      ...certificateFiles(folder),
      'voter.json': voterConfig(fleet, { data: path.join(own, 'etcd'), tls }),
    },
    reload: ['true'], // It reads its certificate for each connection, and is told of other voters by these.
  };
}

/** It gives this machine addresses, so it is root's. */
const keeperProgram = (folder: FleetFolder, { data }: Fleet): Program => ({
  name: 'keeper',
  command: process.execPath,
  args: [
    ...process.execArgv,
    process.argv[1]!,
    'keeper',
    '--fleet',
    path.resolve(folder.file),
    '--data',
    path.join(data, 'keeper'),
  ],
  // It reads the machine's own, and only at a start: new ones restart it.
  files: certificateFiles(folder),
});

const certificateFiles = (folder: FleetFolder): Readonly<Record<string, string>> => ({
  [tlsFiles.ca]: `${folder.secret('ca')}\n`,
  [tlsFiles.certificate]: `${folder.secret('certificate')}\n`,
  [tlsFiles.key]: `${folder.secret('key')}\n`,
});

type TroupeRole = Exclude<MachineRole, 'operator'>;

function troupeProgram(folder: FleetFolder, fleet: Fleet, role: TroupeRole, more: readonly string[]): Program {
  const { cluster, machine, ports, controlMachines, data } = fleet;
  const name = role === 'agent' ? 'node' : role;
  const place = path.join(data, name);
  const keys = keyFilesOf(folder.folder, role);
  // From its own server a control machine's process learns of the others, so that it needn't be restarted when there are more.
  const own = ownControl(fleet);
  const servers = own ? [own] : controlMachines;
  const bus = servers.map(({ address }) => `tls://${hostIn(address)}:${ports.nats}`).join(',');
  const isAgent = role === 'agent';
  const file = (short: string) => path.join(place, short);
  const toStore = {
    store: `rediss://${cluster}.${role}.${machine}@${hostIn(storeHost(fleet))}:${ports.redis}`,
    'store-password-file': file('store.password'),
    'store-ca-file': file(tlsFiles.ca),
  };
  const flags = {
    cluster,
    name: machine,
    data: place,
    bus,
    'bus-nkey-file': file('bus.nkey'),
    'ca-file': file(tlsFiles.ca),
    ...(isAgent ? {} : toStore),
  };
  // Its own folder is where it runs, so the flags name these files as they are called here.
  const { [auditFiles.flags]: auditFlags = '', ...audit } = isAgent ? {} : folder.readAudit();
  const words = Object.entries(flags).flatMap(([flag, value]) => [`--${flag}`, value]);
  return {
    name,
    command: process.execPath,
    args: [...process.execArgv, process.argv[1]!, name, ...words, ...more, ...auditFlags.split('\n').filter(Boolean)],
    ...(isAgent ? {} : { user: programUsers[role] }),
    files: {
      [tlsFiles.ca]: `${folder.secret('ca')}\n`,
      'bus.nkey': readFileSync(keys.bus, 'utf8'),
      ...(isAgent ? {} : { 'store.password': readFileSync(keys.store, 'utf8') }),
      ...audit,
    },
  };
}

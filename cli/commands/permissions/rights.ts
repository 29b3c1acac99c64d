/**
 * `troupe rights`: users and rights on NATS and Redis for the processes of a cluster. The folder keeps who there is, so that a later run adds and removes:
 *
 *     DIR/nats.d/accounts.conf    every cluster of the folder: nats-server includes it
 *     DIR/redis.d/users.acl       every cluster of the folder: redis-server's aclfile
 *     DIR/redis-admin.password    of the user troupe.admin; redis-replica.password of troupe.replica
 *     DIR/<cluster>/members.json  who there is
 *     DIR/<cluster>/<role>.<name>/bus.nkey, store.password    what that process is given
 */
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';
import { assertClusterName } from '../../../server/cluster/settings.js';
import {
  type Member,
  type Members,
  memberId,
  membersOf,
  merged,
  RightsError,
} from '../../../fleet/permissions/members.js';
import { natsAccount } from '../../../fleet/permissions/nats-account.js';
import { serverUserLines, storeUserLine } from '../../../fleet/permissions/redis-users.js';
import { keptPassword, keptUserKey, privateFolder, removeOthers } from '../../../fleet/permissions/secret-files.js';

/** As commander gives them. */
export interface RightsOptions {
  readonly cluster: string;
  readonly out: string;
  readonly hosts?: string;
  readonly gateways?: string;
  readonly nodes?: string;
  readonly operators?: string;
  readonly remove?: string;
  /** Kept as it was where absent. */
  readonly allowChaos?: boolean;
}

// Folders of their own, so that one can be handed to its server whole: a single file would stay the old one. No cluster's name has a dot.
const accountsFile = path.join('nats.d', 'accounts.conf');
const usersFile = path.join('redis.d', 'users.acl');
const nobodyYet: Members = { members: [{ role: 'operator', name: 'admin' }], allowChaos: false };

/** Repeatable: secrets that exist are kept. Throws RightsError, SettingsError. */
export function rights(options: RightsOptions): void {
  const { cluster, out } = options;
  const { members } = makeRights(options);
  const count = (role: Member['role']) => members.filter((member) => member.role === role).length;
  process.stdout.write(
    `Rights of cluster ${cluster}: ${count('host')} hosts, ${count('gateway')} gateways, ${count('agent')} nodes, ${count('operator')} operators.
  NATS    ${path.join(out, accountsFile)}: its configuration says accounts { include … }; then nats-server --signal reload
  Redis   ${path.join(out, usersFile)}: its configuration says aclfile …; then ACL LOAD
  Keys    ${path.join(out, cluster, '<role>.<name>')}: bus.nkey and store.password, for that process alone
`,
  );
}

/** Throws RightsError, SettingsError. */
export function makeRights(options: RightsOptions): Members {
  const { cluster, out } = options;
  assertClusterName(cluster);
  const folder = path.join(out, cluster);
  const before = existsSync(folder) ? membersIn(folder) : nobodyYet;
  const members = merged(before.members, named(options), options.remove?.split(',') ?? []);
  const after = { members, allowChaos: options.allowChaos ?? before.allowChaos };
  privateFolder(out);
  privateFolder(folder);
  const keys = new Map<string, string>(); // Each costs 13 ms to derive.
  for (const member of members) keys.set(`${cluster}/${memberId(member)}`, makeSecrets(folder, member));
  writeFileAtomicSync(path.join(folder, 'members.json'), `${JSON.stringify(after, undefined, 2)}\n`, 0o600);
  writeServerFiles(out, keys);
  removeOthers(folder, new Set(members.map(memberId)));
  return after;
}

function named({ hosts, gateways, nodes, operators }: RightsOptions): Member[] {
  return [
    ...(hosts ? membersOf('host', hosts, '--hosts') : []),
    ...(gateways ? membersOf('gateway', gateways, '--gateways') : []),
    ...(nodes ? membersOf('agent', nodes, '--nodes') : []),
    ...(operators ? membersOf('operator', operators, '--operators') : []),
  ];
}

function membersIn(folder: string): Members {
  const file = path.join(folder, 'members.json');
  if (!existsSync(file)) return nobodyYet;
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Members;
  } catch (error) {
    throw new RightsError(`${file} can't be read: ${(error as Error).message}`);
  }
}

function publicKeyOf(folder: string, member: Member): string {
  return keptUserKey(path.join(folder, memberId(member), 'bus.nkey')).publicKey;
}

function storePassword(folder: string, member: Member): string {
  return keptPassword(path.join(folder, memberId(member), 'store.password'));
}

/** Its public key on NATS. */
function makeSecrets(folder: string, member: Member): string {
  privateFolder(path.join(folder, memberId(member)));
  if (reachesStore(member)) storePassword(folder, member);
  return publicKeyOf(folder, member);
}

const reachesStore = (member: Member): member is Member & { role: 'host' | 'gateway' } =>
  member.role === 'host' || member.role === 'gateway';

/** What the servers read, of all clusters of the folder. Nothing in them is secret, and the servers run as users of their own. */
function writeServerFiles(out: string, keys: ReadonlyMap<string, string>): void {
  const clusters = readdirSync(out, { withFileTypes: true })
    .filter((entry) => existsSync(path.join(out, entry.name, 'members.json')))
    .map(({ name }) => ({ cluster: name, folder: path.join(out, name), ...membersIn(path.join(out, name)) }));
  for (const file of [accountsFile, usersFile]) mkdirSync(path.dirname(path.join(out, file)), { recursive: true });
  const accounts = clusters.map(({ cluster, folder, ...members }) =>
    natsAccount(
      cluster,
      members,
      (member) => keys.get(`${cluster}/${memberId(member)}`) ?? publicKeyOf(folder, member),
    ),
  );
  writeFileAtomicSync(path.join(out, accountsFile), accounts.join(''), 0o644);
  const admin = keptPassword(path.join(out, 'redis-admin.password'));
  const replica = keptPassword(path.join(out, 'redis-replica.password'));
  const users = clusters.flatMap(({ cluster, folder, members }) =>
    members
      .filter(reachesStore)
      .map((member) => storeUserLine(cluster, memberId(member), member.role, storePassword(folder, member))),
  );
  writeFileAtomicSync(
    path.join(out, usersFile),
    `${[...serverUserLines({ admin, replica }), ...users].join('\n')}\n`,
    0o644,
  );
}

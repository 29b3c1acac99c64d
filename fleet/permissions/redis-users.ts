/** Generates the lines of Redis' ACL file. It contains only hashes of random passwords, which cannot be guessed. */
import { createHash } from 'node:crypto';
import { type StoreRole, storeAclRules } from '../../runtime/snapshots/redis/redis-acl.js';

/** `prod.host.host-1`: the user in `--store redis://prod.host.host-1@…`. */
const storeUser = (cluster: string, id: string): string => `${cluster}.${id}`;

export function storeUserLine(cluster: string, id: string, role: StoreRole, password: string): string {
  return hashedUserLine(cluster, id, role, hashOf(password));
}

/** The same line for a caller that has only the password's SHA-256, in hex. */
export const hashedUserLine = (cluster: string, id: string, role: StoreRole, hash: string): string =>
  lineOf(storeUser(cluster, id), hash, storeAclRules(cluster, role));

/**
 * The users that belong to the server rather than to a cluster: the disabled `default` user, an admin and the replicas.
 * No client can log in as `default`, but it needs all permissions: Redis replays its append-only file as that user at
 * startup, and silently drops commands that it may not run.
 */
export const serverUserLines = ({ admin, replica }: { admin: string; replica: string }): string[] => [
  'user default off resetpass allkeys allchannels +@all',
  userLine('troupe.admin', admin, ['allkeys', 'allchannels', '+@all']),
  userLine('troupe.replica', replica, ['resetkeys', 'resetchannels', '-@all', '+psync', '+replconf', '+ping']),
];

const hashOf = (password: string): string => createHash('sha256').update(password).digest('hex');

const userLine = (name: string, password: string, rules: readonly string[]): string =>
  lineOf(name, hashOf(password), rules);

const lineOf = (name: string, hash: string, rules: readonly string[]): string =>
  ['user', name, 'on', `#${hash}`, ...rules].join(' ');

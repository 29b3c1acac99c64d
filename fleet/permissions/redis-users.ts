/** Redis' users, as lines of its ACL file. It holds hashes of random passwords, which can't be guessed. */
import { createHash } from 'node:crypto';
import { type StoreRole, storeRights } from '../../runtime/snapshots/redis/redis-rights.js';

/** `prod.host.host-1`: the user in `--store redis://prod.host.host-1@…`. */
const storeUser = (cluster: string, id: string): string => `${cluster}.${id}`;

export function storeUserLine(cluster: string, id: string, role: StoreRole, password: string): string {
  return hashedUserLine(cluster, id, role, hashOf(password));
}

/** The same line for a caller that has only the password's SHA-256, in hex. */
export const hashedUserLine = (cluster: string, id: string, role: StoreRole, hash: string): string =>
  lineOf(storeUser(cluster, id), hash, storeRights(cluster, role));

/**
 * Of the server rather than of a cluster: nobody without a name, an operator who may do all, and replicas. Nobody can be the user `default`, but as that Redis reads its
 * append-only file at a start: whatever it may not do is dropped then, without an error.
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

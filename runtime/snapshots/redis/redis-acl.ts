/**
 * The Redis ACL rules of each role (see docs/concepts/protocol.md): the keys of its own cluster, and the commands that
 * the store and its scripts use. Agents have no Redis user.
 */
import { clusterPattern } from './redis-keys.js';

export type StoreRole = 'host' | 'gateway';

const CONNECTION = ['acl|dryrun', 'client|setname', 'info', 'ping', 'quit', 'script|load', 'select', 'wait'];
const READS = [
  'evalsha_ro',
  'exists',
  'hget',
  'hgetall',
  'hkeys',
  'hmget',
  'hscan',
  'hstrlen',
  'lrange',
  'smembers',
  'time',
  'xrange',
  'zrange',
  'zrangebyscore',
  'zscore',
];
/** `scan` is needed to check that no foreign keys exist before a cluster is created. */
const WRITES = [
  'del',
  'evalsha',
  'hdel',
  'hset',
  'hsetnx',
  'ltrim',
  'pexpire',
  'rpush',
  'sadd',
  'scan',
  'set',
  'xadd',
  'xtrim',
  'zadd',
  'zrem',
];

/** Returns a role's commands in lower case, with subcommands as `command|subcommand`. */
export const storeCommands = (role: StoreRole): readonly string[] =>
  role === 'host' ? [...CONNECTION, ...READS, ...WRITES] : [...CONNECTION, ...READS];

/** Returns the rules that follow `user NAME on #HASH` in an ACL file. They reset any earlier permissions. */
export function storeAclRules(cluster: string, role: StoreRole): readonly string[] {
  const keys = role === 'host' ? `~${clusterPattern(cluster)}` : `%R~${clusterPattern(cluster)}`;
  return ['resetkeys', 'resetchannels', '-@all', keys, ...storeCommands(role).map((command) => `+${command}`)];
}

/**
 * Scripts for the cluster's type list and records. They may run above maxmemory, because otherwise no type could be
 * claimed and nothing could be deleted.
 */
import { redisScript } from './redis-script.js';

/** KEYS[1]: the cluster's tag. ARGV: type. */
export const ADD_TYPE = redisScript('add-type', 'frees', `return redis.call('SADD', KEYS[1] .. ':types', ARGV[1])`);

/** KEYS[1]: the cluster's tag. ARGV: name, bytes. Does nothing if the record exists. */
export const PUT_RECORD_IF_ABSENT = redisScript(
  'keep-record',
  'frees',
  `return redis.call('HSETNX', KEYS[1] .. ':records', ARGV[1], ARGV[2])`,
);

/** KEYS[1]: the cluster's tag. ARGV: name, bytes. */
export const PUT_RECORD = redisScript(
  'put-record',
  'frees',
  `return redis.call('HSET', KEYS[1] .. ':records', ARGV[1], ARGV[2])`,
);

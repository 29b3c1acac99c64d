/**
 * The key layout in Redis. All keys of a type share a hash tag that starts with the cluster's name, so that a script on
 * them would be atomic even in Redis Cluster.
 */
import { hashOf } from '../slots.js';

/** A type's objects are spread over this many hashes, so that none becomes too large to resize or scan. */
export const BUCKETS = 256;

/** Returns a type's hash tag, such as `{prod/apps/deployments}`. The core group is empty. */
export function typeTag(cluster: string, type: string): string {
  const dot = type.indexOf('.');
  const [resource, group] = dot < 0 ? [type, ''] : [type.slice(0, dot), type.slice(dot + 1)];
  return `{${cluster}/${group}/${resource}}`;
}

/** The prefix of keys that belong to no type: `:cluster`, `:types`, `:records`, `:hosts` and the leases. */
export const clusterTag = (cluster: string): string => `{${cluster}/}`;

/** The key of a host's lease, which exists for as long as that incarnation renews it. */
export const leaseKey = (cluster: string, incarnation: string): string => `${clusterTag(cluster)}:lease:${incarnation}`;

/** A pattern that matches all keys of the cluster. The name is a DNS label, so it needs no escaping. */
export const clusterPattern = (cluster: string): string => `{${cluster}/*`;

/** Uses the same hash as the slots, so that a bucket normally holds keys of only one slot. */
export const bucketOf = (key: string): number => (hashOf(key) >>> 0) % BUCKETS;

/** The suffix, after the type's tag, of the hash that holds an object and its head. */
export const bucketKey = (key: string): string => `:s:${bucketOf(key)}`;

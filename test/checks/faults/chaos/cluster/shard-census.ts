/**
 * Reads shard ownership and live leases directly from Redis. It uses none of the code under test, except for key names.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { clusterPattern, clusterTag, leaseKey } from '../../../../../runtime/snapshots/redis/redis-keys.js';
import { deadlineFor } from '../../../../harness/deadlines.js';
import type { RedisServer } from '../../../../harness/cluster/redis-server.js';
import { hostOf } from '../../../../../runtime/snapshots/incarnation.js';
import { clusterName } from './chaos-cluster.js';

export interface Census {
  /** Maps each shard to the incarnation that owns it. */
  readonly owners: ReadonlyMap<string, string>;
  readonly living: ReadonlySet<string>;
}

const everyMs = 25;
/** The types whose default count is that of the controllers, and at least 8. */
const FOLLOW_CONTROLLERS = ['replicasets', 'deployments', 'statefulsets', 'jobs', 'endpoints', 'endpointslices'];

export class ShardCensus {
  #claimKeys: string[] = [];
  /** Every shard that has ever had an owner, and so must have one again. */
  readonly #known = new Set<string>();

  /** By a part of their claims' key: the types whose shard counts were set. */
  readonly #counts = new Map<string, number>();

  constructor(
    private readonly cluster: { readonly redis: RedisServer; readonly addedRedis?: readonly RedisServer[] },
  ) {}

  get shards(): number {
    return this.#known.size;
  }

  /** Records the shard count of the controllers or of a core type. The claims of higher slots stay in Redis. */
  setCount(name: string, count: number): void {
    this.#counts.set(name === 'controllers' ? '//controller-' : `//${name}}`, count);
    if (name === 'controllers')
      for (const plural of FOLLOW_CONTROLLERS) this.#counts.set(`/${plural}}`, Math.max(8, count));
    this.#known.clear();
  }

  #exists(key: string, slot: number): boolean {
    return [...this.#counts].every(([part, count]) => slot < count || !key.includes(part));
  }

  async take(): Promise<Census> {
    if (this.#claimKeys.length === 0) this.#claimKeys = await this.#keys(`${clusterPattern(clusterName)}:claims`);
    const [living, ...claims] = await Promise.all([this.#living(), ...this.#claimKeys.map((key) => this.#claims(key))]);
    const owners = new Map<string, string>();
    this.#claimKeys.forEach((key, i) => {
      for (const [slot, token] of Object.entries(claims[i]!))
        if (token && this.#exists(key, Number(slot))) owners.set(`${key}#${slot}`, incarnationIn(token));
    });
    for (const shard of owners.keys()) this.#known.add(shard);
    return { owners, living };
  }

  /** Lists the shards that have no owner, or whose owner's lease has expired. */
  async orphans(): Promise<string[]> {
    const { owners, living } = await this.take();
    return [...this.#known].filter((shard) => !living.has(owners.get(shard) ?? ''));
  }

  /** Scans for types again, because more appear while a cluster starts. */
  async learn(): Promise<void> {
    this.#claimKeys = [];
    await this.take();
  }

  /** Returns a host's live incarnation, or undefined if it has none or Redis does not respond. */
  async incarnationOf(host: string): Promise<string | undefined> {
    const census = await this.take().catch(() => undefined);
    return [...(census?.living ?? [])].find((incarnation) => hostOf(incarnation) === host);
  }

  /**
   * Waits until every shard has a live owner that is not in `except`, and returns the time taken. Rejects at the
   * deadline.
   */
  async untilOwned(except: readonly string[] = [], deadlineMs = deadlineFor(60_000)): Promise<number> {
    for (const began = performance.now(); ; await pause(everyMs)) {
      const missing = await this.#unowned(except).catch(() => undefined);
      const tookMs = performance.now() - began;
      if (missing?.length === 0) return tookMs;
      if (tookMs > deadlineMs)
        throw new Error(
          `without an owner for ${deadlineMs / 1_000} s: ${missing?.slice(0, 10).join(', ') ?? 'Redis does not answer'}`,
        );
    }
  }

  /** Waits until every live host owns shards and the shards have stopped moving. */
  async untilSettled(hosts: number, deadlineMs = deadlineFor(60_000)): Promise<void> {
    let last = '';
    let sinceMs = Date.now();
    for (const began = Date.now(); Date.now() - began < deadlineMs; await pause(100)) {
      const census = await this.take().catch(() => undefined);
      if (!census) continue;
      const { owners, living } = census;
      const now = JSON.stringify([...owners]);
      if (now !== last) sinceMs = Date.now();
      last = now;
      const count = new Set(owners.values()).size;
      if (count === hosts && living.size === hosts && Date.now() - sinceMs > 1_000) return;
    }
    throw new Error(`the shards of ${hosts} hosts did not settle within ${deadlineMs / 1_000} s`);
  }

  async #unowned(except: readonly string[]): Promise<string[]> {
    const { owners, living } = await this.take();
    const isServed = (owner: string | undefined) => owner !== undefined && living.has(owner) && !except.includes(owner);
    return [...this.#known].filter((shard) => !isServed(owners.get(shard)));
  }

  /** Reads from the server that currently serves the type. During a move, there may be none. */
  async #claims(key: string): Promise<Record<string, string>> {
    const { redis, addedRedis = [] } = this.cluster;
    if (addedRedis.length === 0) return claimsInUse(redis.control, key);
    for (const { control } of [redis, ...addedRedis]) {
      const state = await control.hget(key.replace(/:claims$/, ':meta'), 'state');
      if (state === 'serving' || (state === null && control === redis.control)) return claimsInUse(control, key);
    }
    return {};
  }

  async #living(): Promise<Set<string>> {
    const { control } = this.cluster.redis;
    const incarnations = await control.zrange(`${clusterTag(clusterName)}:hosts`, '0', '-1');
    const leases = await Promise.all(incarnations.map((each) => control.exists(leaseKey(clusterName, each))));
    return new Set(incarnations.filter((_, i) => leases[i] === 1));
  }

  async #keys(pattern: string): Promise<string[]> {
    const found: string[] = [];
    let cursor = '0';
    do {
      const [next, keys] = await this.cluster.redis.control.scan(cursor, 'MATCH', pattern, 'COUNT', 5_000);
      found.push(...keys);
      cursor = next;
    } while (cursor !== '0');
    return found.sort();
  }
}

/** Resharding claims all possible slots for a moment, and the released claims stay in Redis. */
async function claimsInUse(redis: RedisServer['control'], key: string): Promise<Record<string, string>> {
  const [claims, division] = await Promise.all([
    redis.hgetall(key),
    redis.hget(key.replace(/:claims$/, ':guards'), 'shards'),
  ]);
  if (division === null) return claims;
  return Object.fromEntries(Object.entries(claims).filter(([slot]) => Number(slot) < Number.parseInt(division, 10)));
}

/** `<generation>.<epoch>.<incarnation>` */
const incarnationIn = (token: string): string => token.split('.').slice(2).join('.');

/** The ways in which a store can lose its latest writes. */
import { setTimeout as pause } from 'node:timers/promises';
import { RedisServer } from '../../../../harness/cluster/redis-server.js';
import { TcpProxy } from '../../../../harness/servers/tcp-proxy.js';
import type { ChaosCluster } from '../cluster/chaos-cluster.js';

/** Brings up the same or another server with the data from the time of `mark`. */
export type ComeBack = () => Promise<void>;

export interface TailLoss {
  readonly name: string;
  /** How many times the store is rolled back, with writes in between. */
  readonly times: number;
  /** All writes from when this resolves until `ComeBack` is called will be lost. */
  readonly mark: (cluster: ChaosCluster) => Promise<ComeBack>;
}

const attachMaxMs = 20_000;

/** A power failure truncates the append-only file to an earlier length. */
export const cutAppendFile: TailLoss = {
  name: 'the append-only file is truncated',
  times: 1,
  mark: async ({ redis }) => {
    const bytes = redis.appendedBytes();
    return async () => {
      await redis.kill();
      redis.cutAppendFile(bytes);
      await redis.start();
    };
  },
};

/** An operator restores the same backup twice. */
export const sameBackup: TailLoss = {
  name: 'a backup is restored',
  times: 2,
  mark: async ({ redis }) => {
    const backup = redis.backup();
    return async () => {
      await redis.kill();
      redis.restore(backup);
      await redis.start();
    };
  },
};

/** A replica that received nothing for a while is promoted. */
export const frozenReplica: TailLoss = {
  name: 'failover to a replica that was frozen',
  times: 1,
  mark: async (cluster) => {
    const { redis } = cluster;
    // Without this proxy, data buffered in the network would reach the frozen replica when it resumes.
    const link = await TcpProxy.start(redis.port);
    const replica = await RedisServer.start({ appendFsync: 'always', replicaOf: link });
    await inStep(redis, replica);
    replica.freeze();
    link.hold();
    return async () => {
      await redis.kill();
      replica.thaw();
      await replica.control.replicaof('NO', 'ONE');
      await link.end();
      cluster.failOver(replica);
    };
  },
};

/** Waits until the replica has everything that was written before this call. */
async function inStep(master: RedisServer, replica: RedisServer): Promise<void> {
  const offset = (info: string, name: string) => Number(new RegExp(`${name}:(\\d+)`).exec(info)?.[1] ?? -1);
  const wanted = offset(await master.control.info('replication'), 'master_repl_offset');
  for (const end = Date.now() + attachMaxMs; ; await pause(20)) {
    const info = await replica.control.info('replication');
    if (/master_link_status:up/.test(info) && offset(info, 'slave_repl_offset') >= wanted) return;
    if (Date.now() > end) throw new Error(`the replica did not catch up: ${info}`);
  }
}

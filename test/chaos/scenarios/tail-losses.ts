/** The ways in which a store comes back without what it did last. */
import { setTimeout as pause } from 'node:timers/promises';
import { RedisServer } from '../../harness/redis-server.js';
import { TcpProxy } from '../../harness/tcp-proxy.js';
import type { ChaosCluster } from '../cluster/chaos-cluster.js';

/** The server that is down, or another one, comes up with what was there when this was made. */
export type ComeBack = () => Promise<void>;

export interface TailLoss {
  readonly name: string;
  /** How often the store comes back so, with writes in between. */
  readonly times: number;
  /** From when this resolves until `ComeBack` is called, everything will be lost. */
  readonly mark: (cluster: ChaosCluster) => Promise<ComeBack>;
}

const attachMaxMs = 20_000;

/** The machine lost power: the file ends where it did a while ago. */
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

/** An operator restores a backup, finds nothing better, and restores the same once more. */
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

/** A replica that got nothing for a while takes over. */
export const frozenReplica: TailLoss = {
  name: 'failover to a replica that was frozen',
  times: 1,
  mark: async (cluster) => {
    const { redis } = cluster;
    // What the network still holds for a frozen process would reach it when it wakes.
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

/** It has got everything that was written before this began. */
async function inStep(master: RedisServer, replica: RedisServer): Promise<void> {
  const offset = (info: string, name: string) => Number(new RegExp(`${name}:(\\d+)`).exec(info)?.[1] ?? -1);
  const wanted = offset(await master.control.info('replication'), 'master_repl_offset');
  for (const end = Date.now() + attachMaxMs; ; await pause(20)) {
    const info = await replica.control.info('replication');
    if (/master_link_status:up/.test(info) && offset(info, 'slave_repl_offset') >= wanted) return;
    if (Date.now() > end) throw new Error(`the replica did not catch up: ${info}`);
  }
}

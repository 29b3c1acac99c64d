/**
 * A process that writes to the Redis primary, waits for one replica, and reads the writes of all clients. It
 * reports acknowledged writes and observed values, with timestamps, to its parent.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { primaryConnector } from '../../../../runtime/snapshots/redis/primary-connector.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { counterKey, type Done, readersMs, setKey, WRITERS } from './history.js';

const [me = '', addresses = '', port = '', everybody = ''] = process.argv.slice(2);
const hosts = addresses.split(',');
const ANSWER_MAX_MS = 1_000;
const COPIED_WITHIN_MS = 800;
const WRITE_EVERY_MS = 20;
const PINNED_READ_EVERY_MS = 300;

let round = 0;
let done: Done[] = [];
process.on('message', (next: number) => {
  round = next;
});
process.on('disconnect', () => process.exit());
setInterval(() => {
  if (done.length > 0) process.send?.(done);
  done = [];
}, 100);

/** A delayed write from an abandoned connection must not overwrite a newer one. */
const COUNT_UP = `
if tonumber(redis.call('GET', KEYS[1]) or 0) < tonumber(ARGV[1]) then redis.call('SET', KEYS[1], ARGV[1]) end
return 1`;

const nowMs = () => Number(process.hrtime.bigint() / 1_000n) / 1_000;

/** Reconnects after every failure, as Troupe does. */
async function forEver(work: (redis: Redis) => Promise<void>, to = hosts, retryMs = 50): Promise<never> {
  for (;;) {
    const redis = new Redis({
      host: to[0]!,
      ...(to.length > 1 && { Connector: primaryConnector(to, new SystemClock()) }),
      port: Number(port),
      lazyConnect: true,
      connectTimeout: 500,
      socketTimeout: ANSWER_MAX_MS,
      retryStrategy: null,
      enableReadyCheck: false,
      enableOfflineQueue: false,
      maxRetriesPerRequest: 0,
      disableClientInfo: true,
      protocol: 2,
    });
    redis.on('error', () => {});
    try {
      await redis.connect();
      for (;;) await work(redis);
    } catch {
      redis.disconnect();
    }
    await pause(retryMs);
  }
}

for (let writer = 0; writer < WRITERS; writer++) {
  const name = `${me}${writer}`;
  let n = 0;
  void forEver(async (redis) => {
    const [inRound, number, fromMs] = [round, ++n, nowMs()];
    const [written, , copies] = await Promise.all([
      redis.call('SADD', setKey(inRound, name), number),
      redis.call('EVAL', COUNT_UP, 1, counterKey(name), number),
      redis.call('WAIT', 1, COPIED_WITHIN_MS),
    ]);
    if (written === 1 && Number(copies) >= 1)
      done.push({ kind: 'write', by: me, round: inRound, name, number, fromMs, toMs: nowMs() });
    await pause(WRITE_EVERY_MS);
  });
}

void forEver(async (redis) => {
  await read(redis);
  await pause(readersMs);
});

// Each of these readers knows one machine, so that they find a second open port.
for (const host of hosts.length > 1 ? hosts : [])
  void forEver(
    async (redis) => {
      await read(redis);
      await pause(PINNED_READ_EVERY_MS);
    },
    [host],
    PINNED_READ_EVERY_MS,
  );

async function read(redis: Redis): Promise<void> {
  const names = everybody.split(',').flatMap((who) => Array.from({ length: WRITERS }, (_, i) => `${who}${i}`));
  const fromMs = nowMs();
  const seen = (await redis.call('MGET', ...names.map(counterKey))) as (string | null)[];
  for (const [i, name] of names.entries())
    done.push({ kind: 'read', by: me, round, name, number: Number(seen[i] ?? 0), fromMs, toMs: nowMs() });
}

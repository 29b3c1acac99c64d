/**
 * Baseline for storage in Redis: writes each body twice, as a commit does (snapshot and log), with the same concurrency
 * as the requests. Writes are pipelined and all flushed.
 */
import { Redis } from 'ioredis';
import { answerParent } from '../harness/subprocess.js';

export interface RedisCommitsRun {
  readonly port: number;
  readonly bodyBytes: number;
  readonly inFlight: number;
  readonly measuredMs: number;
}

export interface RedisCommitsResult {
  readonly perSecond: number;
}

const batch = 64;

answerParent(async ({ port, bodyBytes, inFlight, measuredMs }: RedisCommitsRun): Promise<RedisCommitsResult> => {
  const redis = new Redis({ port, host: '127.0.0.1', protocol: 2, disableClientInfo: true });
  const body = Buffer.alloc(bodyBytes, 'x');
  const until = performance.now() + measuredMs;
  const startedAt = performance.now();
  let count = 0;
  const worker = async (lane: number) => {
    while (performance.now() < until) {
      const pipeline = redis.pipeline();
      const rows: (string | Buffer)[] = [];
      for (let i = 0; i < batch; i++) {
        pipeline.hset(`bare:${lane}`, `key-${count++}`, body);
        rows.push(`row-${i}`, body);
      }
      pipeline.xadd('bare:log', 'MAXLEN', '~', '10000', '*', ...rows);
      await pipeline.exec();
    }
  };
  await Promise.all(Array.from({ length: Math.max(1, Math.round(inFlight / batch)) }, (_, lane) => worker(lane)));
  const tookMs = performance.now() - startedAt;
  const keys = await redis.keys('bare:*');
  if (keys.length > 0) await redis.unlink(...keys);
  await redis.quit();
  return { perSecond: (count / tookMs) * 1000 };
});

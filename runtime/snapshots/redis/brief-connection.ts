/** Connects once to a Redis server, for a few commands. */
import type { Redis, RedisOptions } from 'ioredis';

/** The client never reconnects, and sends nothing that a restricted user or a loading server would refuse. */
export const BRIEF_CONNECTION = {
  lazyConnect: true,
  retryStrategy: () => null,
  disconnectTimeout: 0,
  enableReadyCheck: false,
  disableClientInfo: true,
  protocol: 2,
} as const satisfies RedisOptions;

/** Unlike `redis.connect`, it rejects with the cause. */
export const connectWithCause = (redis: Redis): Promise<void> =>
  new Promise((resolve, reject) => void redis.on('error', reject).connect().then(resolve, reject));

import test from 'ava';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import type { RedisLink } from '../../../../../runtime/snapshots/redis/redis-link.js';
import { Replicas } from '../../../../../runtime/snapshots/redis/replicas.js';
import { StoreUnavailableError, UnknownOutcomeError } from '../../../../../runtime/snapshots/snapshot-store.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

test('a connection that is lost between a write and its WAIT leaves the outcome unknown', async (t) => {
  const lost = { call: () => Promise.reject(new StoreUnavailableError('Redis is away')) } as unknown as RedisLink;
  const replicas = new Replicas({ level: 'replicated', replicas: 1 }, lost, new ManualClock(), silentLogger);
  await t.throwsAsync(replicas.waitForReplication()!, { instanceOf: UnknownOutcomeError });
});

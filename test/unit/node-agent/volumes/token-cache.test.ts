import test from 'ava';
import type { VolumeSources } from '../../../../node-agent/volumes/pod-volumes.js';
import { TokenCache } from '../../../../node-agent/volumes/token-cache.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a token is requested again after the clock was set back', async (t) => {
  let nowMs = Date.UTC(2027, 0, 1);
  let count = 0;
  const cache = new TokenCache(Object.assign(new ManualClock(), { now: () => nowMs }));
  const sources = { token: async () => ({ token: `token-${++count}`, expiresAtMs: nowMs + 3_600_000 }) };
  const token = () => cache.token('uid/volume/token', 'api', 3_600, sources as unknown as VolumeSources);
  t.deepEqual([await token(), await token()], ['token-1', 'token-1']);
  nowMs -= 3 * 3_600_000;
  t.is(await token(), 'token-2');
});

/** Starts the current Troupe, as a user would, on data stored by a released version. */
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { NatsServer } from '../harness/cluster/nats-server.js';
import { startTroupe, type TroupeProcess } from '../harness/cluster/troupe-process.js';
import { dayAfterRecording } from '../harness/releases/fixed-time.js';
import { type Setting, unpack } from '../harness/releases/release.js';
import { releasedRedis } from '../contract/released-stores.js';

/** Everything is cleaned up when the test ends. */
export async function startOn(t: ExecutionContext, release: string, setting: Setting): Promise<TroupeProcess> {
  const as = dayAfterRecording(release);
  if (setting === 'embedded')
    return startTroupe(t, { data: path.join(unpack(release, 'embedded'), 'data'), nodes: 3, as });
  const redis = await releasedRedis(release);
  t.teardown(() => redis.end());
  const nats = await NatsServer.start();
  t.teardown(() => nats.remove());
  return startTroupe(t, { nodes: 3, as, flags: ['--bus', nats.url, '--store', redis.url] });
}

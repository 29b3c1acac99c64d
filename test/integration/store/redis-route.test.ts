/** A store follows its route to a real Redis server while it is open. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { FollowedFile } from '../../../runtime/process/followed-file.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { RedisLink } from '../../../runtime/snapshots/redis/redis-link.js';
import { Replicas } from '../../../runtime/snapshots/redis/replicas.js';
import type { StoreRoute } from '../../../runtime/snapshots/redis/store-route.js';
import { UnknownOutcomeError } from '../../../runtime/snapshots/snapshot-store.js';
import { RedisServer, whyNoRedis } from '../../harness/cluster/redis-server.js';
import { until } from '../../harness/deadlines.js';

const why = whyNoRedis();
const title = 'a connection follows the number of replicas at once, and a new address once that accepts connections';

(why ? test.skip : test)(`${title}${why ? ` (skipped: ${why})` : ''}`, async (t) => {
  const [first, second] = await Promise.all([RedisServer.start(), RedisServer.start()]);
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-route-'));
  t.teardown(async () => {
    await Promise.all([first.end(), second.end()]);
    rmSync(directory, { recursive: true });
  });
  await second.kill();
  const file = path.join(directory, 'route.json');
  const setRoute = ({ port }: RedisServer, replicas: number): void =>
    writeFileAtomicSync(file, JSON.stringify({ hosts: ['127.0.0.1'], port, replicas }), 0o600);
  setRoute(first, 0);
  const clock = new SystemClock();
  const route = new FollowedFile<StoreRoute>(file, clock);
  const ports = { clock, random: new SystemRandom(), logger: silentLogger };
  const link = await RedisLink.open({ ...ports, url: first.url, route, name: 'test', cluster: 'c', scripts: [] });
  const replicas = new Replicas({ level: 'fsync' }, link, clock, silentLogger, route);
  t.teardown(() => {
    replicas.close();
    link.close();
  });
  const { runId } = link;
  const sentBefore = replicas.waitForReplication();

  setRoute(second, 1);
  await until(async () => link.where === second.url, Boolean);
  t.notThrows(() => replicas.assertConfirmed(sentBefore));
  const confirmed = await replicas.waitForReplication();
  t.throws(() => replicas.assertConfirmed(confirmed), { instanceOf: UnknownOutcomeError });
  t.is(link.runId, runId);

  await second.start();
  await until(async () => link.ready && link.runId !== runId, Boolean);
  await link.call('SET', 'key', 'value');
  t.is(await second.control.get('key'), 'value');
});

import test from 'ava';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { RedisHostLeases } from '../../runtime/shards/redis-host-leases.js';
import { RedisServer, type RedisServerOptions, whyNoRedis } from '../harness/cluster/redis-server.js';
import { hostLeasesContract, type LeaseStage } from './host-leases.js';

const why = whyNoRedis();

async function open(
  options: RedisServerOptions = { appendFsync: 'none' },
): Promise<LeaseStage & { server: RedisServer }> {
  const server = await RedisServer.start(options);
  const ports = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const leases = await RedisHostLeases.open({ url: server.url, cluster: 'test', ...ports });
  return {
    server,
    leases,
    /** Redis' clock cannot be advanced, so this shortens the leases instead. */
    async pass(ms) {
      for (const key of [...(await server.control.keys('*:lease:*')), ...(await server.control.keys('*:deaf:*'))]) {
        await server.control.pexpire(key, (await server.control.pttl(key)) - ms);
      }
    },
    async end() {
      await leases.close();
      await server.end();
    },
  };
}

if (why === undefined) {
  hostLeasesContract(test, 'RedisHostLeases', () => open());

  test('leases are still acquired and renewed when Redis exceeds maxmemory', async (t) => {
    const { leases, server, end } = await open({ appendFsync: 'none', settings: { maxmemory: '100kb' } });
    t.teardown(end);
    await t.throwsAsync(server.control.set('more', 'x'), { message: /OOM/ });
    await leases.acquire('a~1', 60_000);
    t.true(await leases.renew('a~1', 60_000));
    await leases.markDisconnected('a~1', 60_000);
    t.deepEqual(await leases.listLive(), ['a~1']);
  });

  test('a lease renewed while the clock was ahead is shortened, and a normal one is not extended', async (t) => {
    const { leases, server, end } = await open();
    t.teardown(end);
    await leases.acquire('dead~1', 60_000);
    await leases.acquire('b~1', 60_000);
    await server.control.pexpire('{test/}:lease:dead~1', 300 * 86_400_000);
    await leases.listLive();
    await leases.listDisconnected(); // Responses on one connection arrive in order.
    t.true((await server.control.pttl('{test/}:lease:dead~1')) <= 120_000);
    t.true((await server.control.pttl('{test/}:lease:b~1')) <= 60_000);
  });

  test('a lease survives a Redis restart with its remaining TTL', async (t) => {
    const { leases, server, end } = await open({ appendFsync: 'always' });
    t.teardown(end);
    await leases.acquire('a~1', 60_000);
    await leases.acquire('b~1', 1);
    await server.restart();
    const left = await server.control.pttl('{test/}:lease:a~1');
    t.true(left > 0 && left <= 60_000, String(left));
    t.is(await server.control.exists('{test/}:lease:b~1'), 0);
  });
} else test.skip(`RedisHostLeases satisfies the contract (${why})`, () => {});

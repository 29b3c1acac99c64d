/** What a real redis-server denies to each role, with the users that `troupe permissions` generates. */
import { Redis } from 'ioredis';
import test from 'ava';
import { COMMIT, COMMIT_ABOVE_LIMIT, TRIM } from '../../../runtime/snapshots/redis/commit-script.js';
import { CLAIM, BUMP_GENERATION, RELEASE, SET_GUARDS } from '../../../runtime/snapshots/redis/ownership-scripts.js';
import { PAGE, READ_ASKS, READ_LOG } from '../../../runtime/snapshots/redis/read-scripts.js';
import { storeCommands } from '../../../runtime/snapshots/redis/redis-acl.js';
import { whyNoRedis } from '../../harness/cluster/redis-server.js';
import { AclStage } from './acl-stage.js';

const why = whyNoRedis();
const real = why === undefined ? test : (title: string) => test.skip(`${title} (${why})`, () => {});

type Command = readonly [string, ...(string | number)[]];

const own = '{prod/apps/deployments}:meta';
/** Keys of other clusters on the same server, one with a similar name, and a key of no cluster. */
const foreign = ['{prod2/apps/deployments}:meta', '{test/}:records', 'plain'];
const never: readonly Command[] = [
  ['CONFIG', 'SET', 'appendonly', 'no'],
  ['CONFIG', 'GET', '*'],
  ['FLUSHALL'],
  ['FLUSHDB'],
  ['DEBUG', 'SLEEP', 0],
  ['SHUTDOWN', 'NOSAVE'],
  ['SCRIPT', 'FLUSH'],
  ['SCRIPT', 'KILL'],
  ['FUNCTION', 'FLUSH'],
  ['REPLICAOF', 'NO', 'ONE'],
  ['ACL', 'LIST'],
  ['ACL', 'SETUSER', 'me', '+@all'],
  ['CLIENT', 'KILL', 'TYPE', 'normal'],
  ['CLIENT', 'LIST'],
  ['KEYS', '*'],
  ['SAVE'],
  ['BGREWRITEAOF'],
  ['MONITOR'],
  ['SUBSCRIBE', 'x'],
  ['PUBLISH', 'x', 'y'],
  ['EVAL', 'return 1', 0],
  ['SWAPDB', 0, 1],
  ['MIGRATE', '127.0.0.1', 1, own, 0, 10],
  ['RENAME', own, foreign[0]!],
  ['COPY', own, foreign[0]!],
  ['EXPIRE', own, 1],
];

real('a host reads and writes only the keys of its own cluster', async (t) => {
  const { host, refused } = await stageOf(t);
  t.is(await host.hset(own, 'rev', 1), 1);
  t.is(await host.hget(own, 'rev'), '1');
  for (const key of foreign) {
    t.true(await refused(host, 'HSET', key, 'rev', '1'), key);
    t.true(await refused(host, 'HGET', key, 'rev'), key);
    t.true(await refused(host, 'DEL', key), key);
  }
  for (const command of never) t.true(await refused(host, ...command), command.join(' '));
});

real('a gateway reads only the keys of its own cluster, and cannot write, even in scripts', async (t) => {
  const { host, gateway, refused } = await stageOf(t);
  await host.hset(own, 'rev', 1);
  t.is(await gateway.hget(own, 'rev'), '1');
  for (const command of [
    ['HSET', own, 'rev', '2'],
    ['DEL', own],
    ['SCAN', 0],
    ['PEXPIRE', own, 1],
  ] as Command[])
    t.true(await refused(gateway, ...command), command.join(' '));
  for (const key of foreign) t.true(await refused(gateway, 'HGET', key, 'rev'), key);
  for (const command of never) t.true(await refused(gateway, ...command), command.join(' '));
  const sha = (await gateway.script('LOAD', "return redis.call('HSET', KEYS[1], 'rev', 2)")) as string;
  t.true(await refused(gateway, 'EVALSHA', sha, 1, own));
  await t.throwsAsync(gateway.call('EVALSHA_RO', sha, 1, own), {
    message: /can't run this command|has no permissions to run/,
  });
  t.is(await host.hget(own, 'rev'), '1');
});

real('a login without a name, with a wrong password or as a removed member is rejected', async (t) => {
  const { stage, redis } = await stageOf(t);
  for (const [user, file] of [
    ['default', 'prod/host.host-1/store.password'],
    ['prod.host.host-1', 'prod/gateway.gateway-1/store.password'],
    ['prod.node.a', 'prod/node.a/bus.nkey'],
  ] as const) {
    const client = stage.redisAs(redis, user, file);
    await t.throwsAsync(client.ping(), undefined, user);
  }
  // The user `default` has all permissions, but no client may log in as it.
  const nobody = new Redis({ port: redis.port, protocol: 2, retryStrategy: null, enableReadyCheck: false });
  nobody.on('error', () => {});
  stage.ends(() => nobody.disconnect());
  for (const command of [['PING'], ['KEYS', '*'], ['ACL', 'LIST'], ['RESET'], ['MULTI']] as const) {
    const [name, ...args] = command;
    if (name === 'RESET') await nobody.call(name);
    else await t.throwsAsync(nobody.call(name, ...args), { message: /NOAUTH/ }, name);
  }
  const removed = stage.redisAs(redis, 'prod.gateway.gateway-1', 'prod/gateway.gateway-1/store.password');
  t.is(await removed.ping(), 'PONG');
  const admin = stage.redisAs(redis, 'troupe.admin', 'redis-admin.password');
  stage.make({ cluster: 'prod', remove: 'gateway.gateway-1' });
  await admin.call('ACL', 'LOAD');
  await t.throwsAsync(removed.ping());
});

real('the ACL of troupe.replica allows replication and nothing else', async (t) => {
  const { stage, redis, host, refused } = await stageOf(t);
  const password = stage.secret('redis-replica.password');
  const replica = await stage.redis({
    replicaof: `127.0.0.1 ${redis.port}`,
    masteruser: 'troupe.replica',
    masterauth: password,
  });
  await host.hset(own, 'rev', 1);
  t.is(await host.wait(1, 20_000), 1);
  const admin = stage.redisAs(replica, 'troupe.admin', 'redis-admin.password');
  t.is(await admin.hget(own, 'rev'), '1');
  const follower = stage.redisAs(redis, 'troupe.replica', 'redis-replica.password');
  for (const command of [['HGET', own, 'rev'], ['SCAN', 0], ['INFO'], ...never] as Command[])
    t.true(await refused(follower, ...command), command.join(' '));
});

test("hosts may run every command in the store's scripts, and gateways every command in the read-only scripts", (t) => {
  const commandsOf = (scripts: readonly { readonly text: string }[]) => [
    ...new Set(
      scripts.flatMap(({ text }) =>
        [...text.matchAll(/redis\.p?call\('(\w+)'/g)].map(([, name]) => name!.toLowerCase()),
      ),
    ),
  ];
  const reads = commandsOf([PAGE, READ_ASKS, READ_LOG]);
  t.true(reads.length > 3);
  t.deepEqual(
    reads.filter((name) => !storeCommands('gateway').includes(name)),
    [],
  );
  const writes = commandsOf([COMMIT, COMMIT_ABOVE_LIMIT, TRIM, CLAIM, BUMP_GENERATION, RELEASE, SET_GUARDS]);
  t.true(writes.length > 6);
  t.deepEqual(
    writes.filter((name) => !storeCommands('host').includes(name)),
    [],
  );
});

async function stageOf(t: { teardown(fn: () => Promise<void>): void }) {
  const stage = new AclStage(t);
  stage.make({ cluster: 'prod', hosts: '1', gateways: '1', nodes: 'a' });
  const redis = await stage.redis({ 'enable-debug-command': 'yes' }); // So that only the ACL denies DEBUG.
  const [host, gateway] = ['host.host-1', 'gateway.gateway-1'].map((id) =>
    stage.redisAs(redis, `prod.${id}`, `prod/${id}/store.password`),
  ) as [Redis, Redis];
  const refused = async (client: Redis, command: string, ...args: readonly (string | number)[]): Promise<boolean> => {
    try {
      await client.call(command, ...args);
      return false;
    } catch (error) {
      return (error as Error).message.startsWith('NOPERM');
    }
  };
  return { stage, redis, host, gateway, refused };
}

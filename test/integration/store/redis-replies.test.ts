/** What the store makes of replies that belong to other requests, and how a copy's position is read from real data. */
import test from 'ava';
import { positionCommand } from '../../../fleet/failover/data-position.js';
import { warnOfIoThreads } from '../../../runtime/snapshots/redis/io-threads.js';
import { UnknownOutcomeError } from '../../../runtime/snapshots/snapshot-store.js';
import { openStore, startRedis } from '../../contract/redis-stage.js';
import { owned, put, TYPE } from '../../contract/store-entries.js';
import { waitFor } from '../../harness/deadlines.js';
import { whyNoRedis } from '../../harness/cluster/redis-server.js';
import { TcpProxy } from '../../harness/servers/tcp-proxy.js';

const why = whyNoRedis();
const testRedis = why === undefined ? test : test.skip;
const title = (text: string) => (why === undefined ? text : `${text} (${why})`);

testRedis(
  title('a commit that receives the reply to another is not acknowledged, and the store reconnects'),
  async (t) => {
    const server = await startRedis(t);
    const proxy = await TcpProxy.start(server.port);
    t.teardown(() => proxy.end());
    const store = await openStore(t, proxy);
    const token = await owned(store, 'a~1');
    let success = '';
    proxy.rewrite = (bytes) => {
      success ||= /^\*5\r\n(:\d+\r\n){4}\*1\r\n:\d+\r\n/.exec(bytes.toString())?.[0] ?? '';
      return bytes;
    };
    await store.commit(TYPE, [put(token, 'first', 0, 'x')]);
    t.not(success, '');
    // The second commit conflicts, but the first one's reply arrives once more before its own.
    proxy.rewrite = (bytes) => {
      if (!bytes.toString().startsWith('*5\r\n')) return bytes;
      proxy.rewrite = (later) => later;
      return Buffer.concat([Buffer.from(success), bytes]);
    };
    await t.throwsAsync(store.commit(TYPE, [put(token, 'first', 0, 'y')]), {
      instanceOf: UnknownOutcomeError,
      message: /a reply did not match its request/,
    });
    const commits = () => store.commit(TYPE, [put(token, 'second', 0, 'x')]).then(Boolean, () => false);
    await waitFor(commits, 'a commit after the reconnection');
  },
);

testRedis(title('the position of a copy grows with each commit and record, and survives a restart'), async (t) => {
  const server = await startRedis(t);
  const position = async () => JSON.parse((await server.control.call(...positionCommand('test'))) as string).writes;
  t.is(await position(), 0);
  const store = await openStore(t, server);
  const token = await owned(store, 'a~1');
  await store.claim('deployments.apps', [0], 'a~1');
  const before = await position();
  await store.commit(TYPE, [put(token, 'a', 0, 'x'), put(token, 'b', 0, 'x')]);
  await store.putRecord('note', new Uint8Array(1));
  await server.control.hincrby('{test/apps/deployments}:meta', 'rev', 1);
  t.is(await position(), before + 4);
  await store.close();
  await server.restart();
  t.is(await position(), before + 4);
});

testRedis(title('I/O threads get a warning on Valkey, and not on Redis'), async (t) => {
  for (const threads of ['1', '2']) {
    const server = await startRedis(t, { settings: { 'io-threads': threads } });
    const isValkey = (await server.control.info('server')).includes('valkey_version');
    const warning = await warnOfIoThreads(await (await openStore(t, server)).reader());
    t.is(warning?.endsWith('set `io-threads 1`') ?? false, isValkey && threads === '2');
  }
});

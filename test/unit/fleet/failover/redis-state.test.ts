import test from 'ava';
import { parseRedisState } from '../../../../fleet/failover/redis-state.js';

const places = new Map([
  ['m1', { host: '10.0.0.1', port: 6379 }],
  ['m2', { host: '10.0.0.2', port: 6379 }],
]);
const file = ['aof_rewrite_in_progress:0', 'aof_rewrite_scheduled:0', 'aof_last_bgrewrite_status:ok'];
const info = (...lines: readonly string[]) => [...file, ...lines].join('\r\n');
const mark = JSON.stringify({ term: 3, stream: 'aaa' });

test('the offset is valid in the marked replication stream and after a promotion, but not after a restart', (t) => {
  const offset = (...lines: readonly string[]) =>
    parseRedisState(info('role:slave', 'master_repl_offset:42', ...lines), mark, places).offset;
  t.is(offset('master_replid:aaa', 'master_replid2:000'), 42);
  t.is(offset('master_replid:bbb', 'master_replid2:aaa'), 42);
  t.is(offset('master_replid:bbb', 'master_replid2:000'), undefined);
});

test('the primary of a replica is reported by node name, and a detached replica has none', (t) => {
  const follows = (host: string, port: number) =>
    parseRedisState(info('role:slave', `master_host:${host}`, `master_port:${port}`), null, places).follows;
  t.is(follows('10.0.0.1', 6379), 'm1');
  t.is(follows('127.0.0.1', 1), undefined);
  t.is(follows('10.0.0.9', 6379), '10.0.0.9');
});

test('only up-to-date replicas count', (t) => {
  const followers = (line: string) => parseRedisState(info('role:master', line), null, places).followers;
  t.deepEqual(followers('slave0:ip=10.0.0.2,port=6379,state=online,offset=99,lag=0'), ['m2']);
  t.deepEqual(followers('slave0:ip=10.0.0.2,port=6379,state=online,offset=0,lag=0'), []);
  t.deepEqual(followers('slave0:ip=10.0.0.2,port=6379,state=wait_bgsave,offset=0,lag=0'), []);
  t.deepEqual(followers('slave0:ip=10.0.0.2,port=6379,state=online,offset=99,lag=7'), []);
});

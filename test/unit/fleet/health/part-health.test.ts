import test from 'ava';
import { withRestarts } from '../../../../fleet/health/own-health.js';
import { assessRedis } from '../../../../fleet/health/probe-redis.js';
import { WORKING } from '../../../../fleet/health/probe.js';
import { aFleet } from './health-records.js';

const REPLICA = {
  role: 'slave',
  master_host: '10.0.0.1',
  master_port: '11',
  master_link_status: 'up',
  master_last_io_seconds_ago: '0',
  master_sync_in_progress: '0',
  master_replid: 'stream',
  master_repl_offset: '100',
  aof_enabled: '1',
  aof_rewrite_in_progress: '0',
  aof_rewrite_scheduled: '0',
  aof_last_bgrewrite_status: 'ok',
  aof_last_write_status: 'ok',
};

function reasonWith(fields: Partial<typeof REPLICA>): string | undefined {
  const info = Object.entries({ ...REPLICA, ...fields }).map(([name, value]) => `${name}:${value}\r\n`);
  return assessRedis(info.join(''), JSON.stringify({ term: 3, stream: 'stream' }), aFleet()).part.reason;
}

test('a replica works only while it is connected, current and on disk', (t) => {
  t.is(reasonWith({}), undefined);
  t.is(reasonWith({ master_link_status: 'down' }), 'is not connected to the primary on m1');
  t.is(reasonWith({ master_last_io_seconds_ago: '5' }), 'is not connected to the primary on m1');
  t.is(reasonWith({ master_sync_in_progress: '1', aof_enabled: '0' }), 'is copying the data of m1');
  t.is(reasonWith({ aof_rewrite_in_progress: '1' }), 'is writing its copy to disk');
  t.is(reasonWith({ master_replid: 'other' }), 'has not caught up with m1');
  t.is(reasonWith({ aof_last_write_status: 'err' }), 'cannot write its append-only file');
});

test('a process that responds between crashes does not work until it has stayed up', (t) => {
  const exitsMs = [1_000, 3_000, 9_000];
  t.like(withRestarts(WORKING, exitsMs.slice(1), 10_000), { isWorking: true, restarts: 2 });
  t.like(withRestarts(WORKING, exitsMs, 10_000), { isWorking: false, restarts: 3 });
  t.like(withRestarts(WORKING, exitsMs, 60_000), { isWorking: true, restarts: 3 });
});

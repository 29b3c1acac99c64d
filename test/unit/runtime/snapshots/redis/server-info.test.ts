import test from 'ava';
import { parseServerInfo, checkPrimary, checkInitialAof } from '../../../../../runtime/snapshots/redis/server-info.js';

const info = (fields: Record<string, string>) =>
  Object.entries({ redis_version: '7.0.15', run_id: 'abc', role: 'master', loading: '0', ...fields })
    .map(([name, value]) => `${name}:${value}`)
    .join('\r\n');

test('a server older than Redis 7, a loading server and a replica are each reported as unusable', (t) => {
  t.is(checkPrimary(parseServerInfo(info({}))), undefined);
  t.is(
    checkPrimary(parseServerInfo(info({ redis_version: '6.2.14' }))),
    'it runs Redis 6.2.14, but version 7 or newer is required',
  );
  t.is(checkPrimary(parseServerInfo(info({ redis_version: '10.0.0' }))), undefined);
  t.is(checkPrimary(parseServerInfo(info({ loading: '1' }))), 'it is still loading its data');
  t.regex(checkPrimary(parseServerInfo(info({ role: 'slave' }))) ?? '', /read-only replica/);
});

test('a promoted replica is not usable until its append-only file is complete', (t) => {
  const promoted = { master_replid2: '1'.repeat(40) };
  const whyNot = (fields: Record<string, string>) => checkInitialAof(parseServerInfo(info(fields)));
  t.regex(whyNot({ ...promoted, aof_rewrite_in_progress: '1' }) ?? '', /still writing its append-only file/);
  t.regex(whyNot({ ...promoted, aof_rewrite_scheduled: '1' }) ?? '', /still writing/);
  // The failed rewrite may be a much later one.
  t.is(whyNot({ ...promoted, aof_last_bgrewrite_status: 'err' }), undefined);
  t.is(whyNot({ aof_rewrite_in_progress: '1' }), undefined);
});

test('a promotion changes the run ID of a process, and attaching a replica does not', (t) => {
  const zeros = '0'.repeat(40);
  t.is(parseServerInfo(info({ master_replid2: zeros, master_replid: 'f'.repeat(40) })).runId, 'abc');
  t.is(parseServerInfo(info({ master_replid2: `1234567890${zeros.slice(10)}` })).runId, 'abc-12345678');
});

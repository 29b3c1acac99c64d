import test from 'ava';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import { AOF_REPLAY_CHECK, parseServerInfo } from '../../../../../runtime/snapshots/redis/server-info.js';
import { SettingsWatch } from '../../../../../runtime/snapshots/redis/settings-watch.js';

const SAFE_INFO = parseServerInfo('maxmemory_policy:noeviction\r\naof_enabled:1');
const SAFE = new Map([
  ['appendfsync', 'always'],
  ['no-appendfsync-on-rewrite', 'no'],
  [AOF_REPLAY_CHECK, 'OK'],
]);

test('writes stop when the append-only file is turned off, until a new one is complete', (t) => {
  const watch = new SettingsWatch({ level: 'fsync' }, SAFE, silentLogger);
  watch.update({ ...SAFE_INFO, appendOnly: false });
  t.throws(() => watch.assertWritable(), { message: /set `appendonly yes`/ });
  watch.update({ ...SAFE_INFO, isRewritingAof: true });
  t.throws(() => watch.assertWritable(), { message: /still writing/ });
  watch.update(SAFE_INFO);
  watch.update({ ...SAFE_INFO, isRewritingAof: true });
  t.notThrows(() => watch.assertWritable());
});

test('writes stop after any other unsafe change, and a failed read does not resume them', (t) => {
  for (const name of SAFE.keys()) {
    const watch = new SettingsWatch({ level: 'fsync' }, SAFE, silentLogger);
    watch.update(SAFE_INFO, new Map([[name, 'other']]));
    watch.update(SAFE_INFO, new Map([[name, undefined]]));
    t.throws(() => watch.assertWritable(), undefined, name);
    watch.update(SAFE_INFO, SAFE);
    t.notThrows(() => watch.assertWritable(), name);
  }
});

test('durability memory needs no append-only file, but still forbids eviction', (t) => {
  const watch = new SettingsWatch({ level: 'memory' }, SAFE, silentLogger);
  watch.update({ ...SAFE_INFO, appendOnly: false });
  t.notThrows(() => watch.assertWritable());
  watch.update({ ...SAFE_INFO, policy: 'allkeys-lru' });
  t.throws(() => watch.assertWritable(), { message: /maxmemory-policy noeviction/ });
});

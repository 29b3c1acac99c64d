import test from 'ava';
import { ensureServiceRange } from '../../../../server/control-plane/service-ranges.js';

function aStore(kept: Readonly<Record<string, string>>) {
  const records = new Map<string, Uint8Array>(Object.entries(kept).map(([name, text]) => [name, Buffer.from(text)]));
  const store = {
    getRecord: async (name: string) => records.get(name),
    putRecordIfAbsent: async (name: string, bytes: Uint8Array) =>
      records.get(name) ?? records.set(name, bytes).get(name)!,
  };
  return (asked?: string) => ensureServiceRange({ store, requested: asked, progress: { print() {} } });
}

test('a cluster created by an earlier version has the default Service CIDR, and no flag can change it', async (t) => {
  const start = aStore({ 'certificates/ca': 'old' });
  await t.throwsAsync(start('172.28.0.0/16'), {
    message: /cannot be changed: this cluster already uses 10\.96\.0\.0\/12/,
  });
  t.deepEqual([await start(), await start('10.96.0.0/12')], ['10.96.0.0/12', '10.96.0.0/12']);
});

test('when hosts create a cluster concurrently, the later one adopts the Service CIDR of the first', async (t) => {
  t.is(await aStore({ 'cluster/service-range': '172.28.0.0/16' })(), '172.28.0.0/16');
});

import test from 'ava';
import { resolveFastReplacement } from '../../../../server/control-plane/fast-replacement-switch.js';

function emptyStore() {
  const records = new Map<string, Uint8Array>();
  return {
    records,
    createCa: () => records.set('certificates/ca', Buffer.from('{}')),
    getRecord: async (name: string) => records.get(name),
    putRecord: async (name: string, bytes: Uint8Array) => void records.set(name, bytes),
  };
}

test('a new cluster has fast replacement, also after a restart', async (t) => {
  const store = emptyStore();
  t.is(await resolveFastReplacement(store, undefined), 'on');
  store.createCa();
  t.is(await resolveFastReplacement(store, undefined), 'on');
});

test('an upgraded cluster has no value until one is set, and then keeps the last one', async (t) => {
  const store = emptyStore();
  store.createCa();
  t.is(await resolveFastReplacement(store, undefined), undefined);
  t.is(store.records.size, 1);
  for (const value of ['on', 'off'] as const) {
    t.is(await resolveFastReplacement(store, value), value);
    t.is(await resolveFastReplacement(store, undefined), value);
  }
});

test('a host has it too if another host creates the cluster between its reads', async (t) => {
  const store = emptyStore();
  const getRecord = async (name: string) => {
    const record = await store.getRecord(name);
    await resolveFastReplacement(store, undefined);
    store.createCa();
    return record;
  };
  t.is(await resolveFastReplacement({ ...store, getRecord }, undefined), 'on');
});

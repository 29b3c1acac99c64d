import test from 'ava';
import { storeSteps } from '../../../../migrations/steps/all-steps.js';
import { runSteps } from '../../../../migrations/steps/run-steps.js';
import { isIngressProxyOff, persistIngressProxySwitch } from '../../../../server/control-plane/ingress-proxy-switch.js';

/** Returns a function that starts the cluster, and resolves with whether its ingress proxy is on. */
function aCluster(exists: boolean) {
  const records = new Map<string, Uint8Array>(exists ? [['certificates/ca', Buffer.from('{}')]] : []);
  const store = {
    getRecord: async (name: string) => records.get(name),
    putRecord: async (name: string, bytes: Uint8Array) => void records.set(name, bytes),
    putRecordIfAbsent: async (name: string, bytes: Uint8Array) => records.getOrInsert(name, bytes),
  };
  return async (edge?: 'on' | 'off') => {
    await persistIngressProxySwitch(store, edge);
    await runSteps(storeSteps, { store });
    return !(await isIngressProxyOff(store));
  };
}

test('a new cluster serves Ingresses', async (t) => {
  t.true(await aCluster(false)());
});

test('a cluster that has recorded no setting opens no port until --edge is on, and keeps each choice', async (t) => {
  const start = aCluster(true);
  const starts = [await start(), await start('on'), await start(), await start('off'), await start()];
  t.deepEqual(starts, [false, true, true, false, false]);
  t.true(await aCluster(true)('on'));
});

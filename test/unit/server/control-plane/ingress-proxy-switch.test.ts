import test from 'ava';
import {
  isIngressProxyOff,
  persistIngressProxySwitch,
  warnAboutUnservedIngresses,
} from '../../../../server/control-plane/ingress-proxy-switch.js';

function startOf(founded: boolean) {
  const records = new Map<string, Uint8Array>(founded ? [['certificates/ca', Buffer.from('{}')]] : []);
  const said: string[] = [];
  const store = {
    getRecord: async (name: string) => records.get(name),
    putRecord: async (name: string, bytes: Uint8Array) => void records.set(name, bytes),
  };
  const tell = () => warnAboutUnservedIngresses(store, async () => ['shop/web'], { print: (text) => said.push(text) });
  return { store, said, tell };
}

test('a new cluster serves Ingresses, and an upgraded one warns about them until the proxy is enabled', async (t) => {
  const fresh = startOf(false);
  await persistIngressProxySwitch(fresh.store, undefined);
  await fresh.tell();
  t.deepEqual(fresh.said, []);
  const old = startOf(true);
  await persistIngressProxySwitch(old.store, undefined);
  await old.tell();
  t.deepEqual(old.said, [
    'These Ingresses are not served, because an older version created this cluster: shop/web. Start with --edge on to serve them.',
  ]);
  await persistIngressProxySwitch(old.store, 'on');
  await old.tell();
  t.is(old.said.length, 1);
  t.false(await isIngressProxyOff(old.store));
  await persistIngressProxySwitch(old.store, 'off');
  t.true(await isIngressProxyOff(old.store));
});

import test from 'ava';
import { ReadConfig } from '../../../../node-agent/ingress-proxy/read-config.js';
import { parseSecret } from '../../../../networking/ingress/ingress-sources.js';
import type { Secret } from '../../../../schemas/meta/object.js';
import { tlsData } from '../../../harness/fixtures/ingress-fixtures.js';

function started() {
  const [there, asked] = [new Map<string, Record<string, string>>(), [] as string[]];
  const state = { isAway: false };
  const source = {
    async read(namespace: string, name: string) {
      if (state.isAway) throw new Error('nobody answers');
      asked.push(`${namespace}/${name}`);
      const data = there.get(`${namespace}/${name}`);
      const resourceVersion = data?.['tls.crt'];
      return data && ({ metadata: { namespace, name, resourceVersion }, data } as unknown as Secret);
    },
  };
  const secrets = new ReadConfig(source, ({ data }) => parseSecret(data));
  return { secrets, there, asked, state };
}

test('a Secret is read once, and again when it has changed or a minute has passed', async (t) => {
  const { secrets, there, asked } = started();
  const keys = new Set(['shop/own']);
  await secrets.follow(keys, 0);
  t.is(secrets.known.size, 0);
  there.set('shop/own', tlsData('a.example'));
  await secrets.follow(keys, 1_000);
  t.is(asked.length, 1);
  t.true(secrets.changed('shop/own'));
  t.false(secrets.changed('shop/other'));
  await secrets.follow(keys, 2_000);
  t.true('id' in secrets.known.get('shop/own')!.certificate);
  t.false(secrets.isStale(60_000));
  t.true(secrets.isStale(63_000));
  await secrets.follow(keys, 63_000);
  t.is(asked.length, 3);
});

test('a cached Secret is kept while the control plane is down, and dropped when no longer referenced', async (t) => {
  const { secrets, there, state } = started();
  there.set('shop/own', tlsData('a.example'));
  await secrets.follow(new Set(['shop/own']), 0);
  state.isAway = true;
  await t.throwsAsync(secrets.follow(new Set(['shop/own']), 100_000), { message: 'nobody answers' });
  t.is(secrets.known.size, 1);
  await secrets.follow(new Set(), 100_000);
  t.is(secrets.known.size, 0);
});

test('an unchanged Secret is not reported as a change, and many Secrets are refreshed less often', async (t) => {
  const { secrets, there, asked } = started();
  const keys = new Set(Array.from({ length: 1_000 }, (_, i) => `shop/s${i}`));
  there.set('shop/s1', tlsData('a.example'));
  t.true(await secrets.follow(keys, 0));
  t.false(secrets.isStale(99_000));
  t.true(secrets.isStale(101_000));
  t.false(await secrets.refresh(101_000));
  t.is(asked.length, 2_000);
  there.set('shop/s1', tlsData('b.example'));
  t.true(await secrets.refresh(300_000));
});

test('after a failed refresh a Secret stays stale, and its changes are still tracked', async (t) => {
  const { secrets, there, state } = started();
  there.set('shop/own', tlsData('a.example'));
  await secrets.follow(new Set(['shop/own']), 0);
  state.isAway = true;
  await t.throwsAsync(secrets.refresh(100_000));
  t.true(secrets.isStale(100_001));
  state.isAway = false;
  there.set('shop/own', tlsData('b.example'));
  t.true(await secrets.refresh(100_002));
  state.isAway = true;
  await t.throwsAsync(secrets.refresh(200_000));
  t.true(secrets.changed('shop/own'));
});

test('an invalid Secret reference resolves to nothing and sends no request', async (t) => {
  const { secrets, there, asked } = started();
  there.set('shop/default', tlsData('a.example'));
  await secrets.follow(new Set(['shop/default/ca', 'shop/two words', 'shop/']), 0);
  t.deepEqual([asked, secrets.known.size], [[], 0]);
});
